import { type TransportUnderTest, transportSuite } from '@synod/core/testing';
import { firstValueFrom, from, lastValueFrom, type Observable } from 'rxjs';
import { describe, expect, it, test } from 'vitest';
import { redisTransports, webSocketTransports as workedExample } from '../../examples/custom-transport/src/testing/index.js';
import { memoryTransports } from './memory.js';
import { natsTransports } from './nats.js';
import { tcpSecretTransports, tcpTransports, tlsTransports } from './tcp.js';
import { curveTransports, zmqSecretTransports, zmqTransports } from './zmq.js';

const transports: readonly TransportUnderTest[] = [
  memoryTransports,
  natsTransports,
  tcpTransports,
  zmqTransports,
  workedExample,
  redisTransports,
  tlsTransports,
  curveTransports,
  tcpSecretTransports,
  zmqSecretTransports,
];

for (const subject of transports) {
  transportSuite({ describe, it }, subject);
}

const resources = (): string[] => process.getActiveResourcesInfo().sort();

test.each(transports)('the transport $name ends its streams when it stops, and leaks no timer or handle', async (subject) => {
  const run = async (): Promise<void> => {
    const network = await subject.create({ cluster: 'resources', nodes: ['a', 'b', 'c'], clients: [] });
    const [a, b] = [network.transport('a'), network.transport('b')];
    const received = firstValueFrom(b.inbound$);
    const ended = Promise.all([a.inbound$, a.status$].map((stream: Observable<unknown>) => lastValueFrom(stream, { defaultValue: 0 })));
    for (const transport of [a, b]) await firstValueFrom(from(transport.start()), { defaultValue: undefined });
    const sending = setInterval(() => {
      for (const node of ['b', 'c', 'nobody']) a.send(node, new Uint8Array(1_000));
      a.send('b', new Uint8Array(a.capabilities.maxFrameBytes + 1));
    }, 10);
    await received;
    clearInterval(sending);
    const d = network.newcomer?.('d');
    if (d !== undefined) {
      await firstValueFrom(from(d.start()), { defaultValue: undefined });
      expect(await firstValueFrom(from(d.identify?.(a.reachedAt as string) ?? []))).toBe('a');
      a.reach?.('d', d.reachedAt as string);
      a.send('d', new Uint8Array(1_000));
      await firstValueFrom(from(d.stop()), { defaultValue: undefined });
      a.forget?.('d');
      b.forget?.('a');
    }
    for (const transport of [a, b]) await firstValueFrom(from(transport.stop()), { defaultValue: undefined });
    await ended;
    await network.close();
  };
  // The first run creates the resources that live as long as the process, such as a library's threads.
  await run();
  const before = resources();
  await run();
  // Polls without a timer, which would count as a resource.
  const late = performance.now() + 20_000;
  while (resources().length > before.length && performance.now() < late) await new Promise((done) => setImmediate(done));
  if (resources().length > before.length) expect(resources()).toEqual(before);
});
