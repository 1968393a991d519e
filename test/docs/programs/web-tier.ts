import type { Program } from '../program.js';

const SERVER = `import { colocated, memoryStorage, startNode } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { tcpTransport } from '@synod/transport-tcp';
import { counters, locks, shop as served } from '../../run/shop.js';
import { freePorts } from '../../support/machine.js';
const listen = \`127.0.0.1:\${await freePorts(1)}\`;
const env = { SYNOD_PEERS: listen };
const server = await startNode({ self: 'a', cluster: colocated(['a']), init: true }, tcpTransport({ listen }), memoryStorage(), served, counters, locks);
await server.of(served).Account('ada', { deadline: 60_000 }).topUp(5);`;
const CLIENT = `${SERVER}
import { remoteActors } from '@synod/durable-actors';
import { connect } from '@synod/run';
const remote = remoteActors<typeof served>();`;
const WITH_VARIABLES = { ']);': '], { env });' };
const TOP_UP = "await node.of(remote).Account('ada').topUp(1)";
const observe = (value: string): string => `export const observed = ${value};\nawait node.stop();\nawait server.stop();`;

/** The client that `docs/apps/frameworks.md` shows for Next.js. */
export const CLIENT_ON_FIRST_USE: Program = {
  before: `${SERVER}\nconst clients: Awaited<ReturnType<typeof connect>>[] = [];`,
  replace: { ']);': '], { env });\nclients.push(node);', './actors.ts': '../../run/shop.js' },
  after: `const clientsAtImport = clients.length;
for (const amount of [1, 2]) await (await actors()).Account('ada').topUp(amount);
const node = clients[0]!;
${observe("[clientsAtImport, clients.length, await server.of(served).Account('ada').topUp(4)]")}`,
  expected: [0, 1, 12],
};

export const WEB_TIER_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/apps/web-tier.md': [
    {
      before: `${SERVER}\nconst request = new Map([['Idempotency-Key', 'order-7']]);`,
      replace: { ...WITH_VARIABLES, './actors.ts': '../../run/shop.js' },
      after: observe("await server.of(served).Account('ada', { idempotencyKey: 'order-7' }).topUp(10)"),
      expected: 15,
    },
    { before: CLIENT, replace: WITH_VARIABLES, after: observe('await server.of(counters).add(2)'), expected: 3 },
    {
      before: `import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, replicated, startNode } from '@synod/core';
import { finalize } from 'rxjs';
import { vi } from 'vitest';
const stock = replicated({
  initial: { pens: 7, ink: 3 } as Record<string, number>,
  commands: { take: (counts, item: string) => --counts[item]! },
  reads: { count: (counts, item: string) => counts[item]!.valueOf() },
});
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), stock);
const ended: string[] = [];
export const observed: unknown[] = [];`,
      replace: {
        '8080': '0',
        'item));': 'item).pipe(finalize(() => ended.push(item))), { onError: (error) => observed.push(Object(error).code) });',
      },
      after: `await once(pages, 'listening');
const visit = async (item: string) => {
  const { body } = await fetch(\`http://127.0.0.1:\${(pages.address() as AddressInfo).port}/?item=\${item}\`);
  const reader = body!.pipeThrough(new TextDecoderStream()).getReader();
  const next = async (): Promise<string> => {
    const { done, value } = await reader.read();
    return done ? 'end' : (/^data: .*/m.exec(value)?.[0] ?? next());
  };
  return { next, leave: () => reader.cancel() };
};
const [pens, ink] = [await visit('pens'), await visit('ink')];
observed.push(await pens.next(), await ink.next());
await node.of(stock).take('pens', { deadline: 60_000 });
observed.push(await pens.next());
await pens.leave();
await vi.waitUntil(() => ended.includes('pens'), 60_000);
observed.push(await (await visit('glue')).next());
await node.stop();
observed.push(await ink.next(), ended);
pages.close();`,
      expected: ['data: 7', 'data: 3', 'data: 6', 'QUERY_FAILED', 'data: {"status":500}', 'end', ['pens', 'glue', 'ink']],
    },
    // `browser/event-stream.e2e.test.ts` runs this block in a browser.
    {
      before: `export const observed: string[] = [];
const [show, clear] = [(_: unknown) => {}, () => {}];
class EventSource {
  static CLOSED = 2;
  readyState = 0;
  onmessage?: (event: { data: string; lastEventId: string }) => void;
  onerror?: () => void;
  constructor(url: string) {
    observed.push(url);
  }
  addEventListener(_type: string, _listener: (event: { data: string }) => void): void {}
  close(): void {}
}`,
      expected: ['/?item=pens&lastEventId='],
    },
    {
      before: `${CLIENT}
const node = await connect([counters], { env });
const [name, amount, notFound] = ['upgrade' as string, 2, () => 404];`,
      after: observe('result'),
      expected: 404,
    },
    {
      before: `${CLIENT}
const codes: number[] = [];
const reply = { status: (code: number) => ({ send: (_?: string) => codes.push(code) }) };
let probe = () => {};
const app = { get: (_: string, handle: (request: null, response: typeof reply) => void) => (probe = () => handle(null, reply)) };`,
      replace: WITH_VARIABLES,
      after: `${TOP_UP};\nprobe();\nawait node.stop();\nprobe();\n${observe('codes')}`,
      expected: [200, 503],
    },
  ],
};
