import { deepStrictEqual } from 'node:assert';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { colocated, logger, replicated, silentLogger, startNode, swapTransport } from 'synod';
import { whyNotReady } from 'synod/operator';
import { fileStorage } from 'synod/storage-file';
import { natsTransport } from 'synod/transport-nats';
import { tcpTransport } from 'synod/transport-tcp';
import { freeAddresses, startNatsServer } from './servers.ts';

const IDS = ['a', 'b', 'c'] as const;
type Id = (typeof IDS)[number];
/** The default of NATS, 1 MiB, is too small for the limits that a group has on TCP. */
const FRAME_BYTES = 4 * 1024 * 1024;

const directory = mkdtempSync(join(tmpdir(), 'synod-swap-'));
process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
const { broker, ...peers } = await freeAddresses([...IDS, 'broker']);
await startNatsServer(broker, FRAME_BYTES, directory).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});

const cluster = colocated(IDS);
const ledger = replicated({
  initial: { entries: [] as number[] },
  commands: { append: (value, entry: number) => value.entries.push(entry) },
  reads: { all: (value) => value.entries },
});
const quiet = logger(silentLogger);
const nats = natsTransport({ servers: `nats://${broker}`, maxFrameBytes: FRAME_BYTES });

/** Starts a member at a step of the swap, and waits until it is ready. */
const startMember = async (self: Id, step: number) => {
  const transport = swapTransport({ from: tcpTransport({ listen: peers[self], peers }), to: nats, step });
  const node = await startNode({ self, cluster }, transport, fileStorage({ directory: join(directory, self) }), ledger, quiet);
  while (whyNotReady(node.status()) !== undefined) await sleep(20);
  return node;
};

const members = new Map(await Promise.all(IDS.map(async (id) => [id, await startMember(id, 0)] as const)));
const tcpClient = await startNode({ self: 'shop', cluster }, tcpTransport({ peers }), ledger, quiet);
let client = tcpClient;

// A client writes throughout. A call that fails ends the program.
const written: number[] = [];
let longestPauseMs = 0;
let isDone = false;
const writing = (async () => {
  while (!isDone) {
    const startedAt = performance.now();
    await client.of(ledger).append(written.length, { deadline: 60_000 });
    written.push(written.length);
    longestPauseMs = Math.max(longestPauseMs, performance.now() - startedAt);
    await sleep(5);
  }
})();

const rollOut = async (step: number, effect: string): Promise<void> => {
  for (const [id, node] of members) {
    await node.stop();
    members.set(id, await startMember(id, step));
    for (const goal = written.length + 20; written.length < goal;) await sleep(20);
  }
  console.log(`step ${step}: the members ${effect} (${written.length} writes so far)`);
};

await rollOut(1, 'also listen on NATS');
client = await startNode({ self: 'shop', cluster }, nats, ledger, quiet);
await rollOut(2, 'and the client send on NATS');
await tcpClient.stop();
await rollOut(3, 'have dropped TCP');

isDone = true;
await writing;
for (const node of members.values()) deepStrictEqual(await node.of(ledger).all(), written);
console.log(`checked ${written.length} writes: none failed, was lost or was doubled`);
console.log(`longest pause: ${Math.round(longestPauseMs)} ms`);
await Promise.all([client, ...members.values()].map((node) => node.stop()));
process.exit(0);
