/** Benchmarks durable actors on processes of this machine, over TCP and with files. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { median } from '../report.js';
import type { NodeSettings, Requests } from './node.js';
import { measureScrub } from './scrub.js';

const HELP = `Benchmarks durable actors: node test/bench/dist/actors/main.js MODE

  speed         calls per second, on three nodes
  failover      the longest call while each of three nodes is killed in turn
  streaming     the cost of appends, their delay until subscribers, and the rate of tasks
  size          memory per idle actor, idle CPU and restart time, on one node
  timers        the same for pending timers
  capacity      the heap and the restart after a clean stop, with a timer for each actor, on one node
  writes        the CPU time of a write to a random actor, on one node
  scrub         the duration and CPU time of a pass of the scrub
  cold          elections, errors and latencies while random actors are called, on three nodes.

  --seconds N   the duration of each load. Default: 6
  --count N     the number of actors, of timers, or of history entries. Default: 1,000,000
  --bytes N     the size of a state for "writes", "scrub" and "cold". Default: 100
  --on-disk     keep the actors on disk
  --launcher C  start each node through a command, such as "systemd-run --scope -p MemoryMax=1G", so that its file exceeds its memory`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '6' },
    count: { type: 'string', default: '1000000' },
    bytes: { type: 'string', default: '100' },
    'on-disk': { type: 'boolean', default: false },
    launcher: { type: 'string' },
    help: { type: 'boolean' },
  },
});
const [seconds, count, bytes] = [Number(values.seconds), Number(values.count), Number(values.bytes)];

class NodeProcess {
  readonly #child: ChildProcess;
  readonly #started: Promise<unknown>;
  readonly #waiting = new Map<number, (result: never) => void>();
  #serial = 0;

  constructor(readonly settings: NodeSettings) {
    const [execPath, ...execArgv] = [...(values.launcher?.split(' ') ?? []), process.execPath, '--expose-gc'];
    this.#child = fork(new URL('node.js', import.meta.url), [JSON.stringify(settings)], { execPath, execArgv });
    this.#started = once(this.#child, 'message');
    this.#child.on('message', ([id, reply]: [number, { result: never }]) => this.#waiting.get(id)?.(reply.result));
    this.#child.on('exit', (code, signal) => {
      if (this.#child.killed) return;
      console.error(`node ${settings.self} has ended with ${signal ?? code}`);
      process.exit(1);
    });
  }

  async ask<Name extends keyof Requests>(name: Name, ...args: Parameters<Requests[Name]>): Promise<Awaited<ReturnType<Requests[Name]>>> {
    await this.#started;
    return new Promise<never>((resolve) => {
      this.#waiting.set(++this.#serial, resolve);
      this.#child.send([this.#serial, name, ...args]);
    });
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
  }
}

const freeAddress = async (): Promise<string> => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return `127.0.0.1:${port}`;
};

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
const cpuSecondsOf = async (nodes: readonly NodeProcess[]): Promise<number> =>
  sum((await Promise.all(nodes.map((node) => node.ask('usage')))).map(({ cpuSeconds }) => cpuSeconds));

const restart = async (nodes: NodeProcess[], index: number, whileDown?: Promise<unknown>): Promise<number> => {
  const { settings } = nodes[index] as NodeProcess;
  await nodes[index]?.kill();
  await whileDown;
  const startedAt = performance.now();
  await (nodes[index] = new NodeProcess(settings)).ask('ready');
  return performance.now() - startedAt;
};

const LOADS = [
  ['warm-up', 'hit', 100, 1000],
  ['writes, 1,000 actors', 'hit', 100, 1000],
  ['writes, one actor', 'hit', 100, 1],
  ['reads', 'read', 100, 1000],
  ['writes, one caller', 'hit', 1, 1000],
  ['async writes, 1,000 actors', 'hitAsync', 100, 1000],
  ['async writes, one actor', 'hitAsync', 10, 1],
  ['async reads, 1,000 actors', 'readAsync', 100, 1000],
  ['async reads, one actor', 'readAsync', 10, 1],
] as const;

const APPENDS = 5000;
const APPEND_ROUNDS = 6;
const POSTS = 500;
const POST_PAUSE_MS = 5;

/** Longer than a call's outcome is kept. */
const EXPIRY_MS = 27_000;
const FLUSH_MS = 2000;

/** Fills one node, waits until it has dropped the outcomes of the calls, and measures it. Then kills it and measures the restart. */
const measureSize = async (nodes: NodeProcess[], subject: string, fill: 'createActors' | 'setTimers'): Promise<void> => {
  const node = nodes[0] as NodeProcess;
  const before = await node.ask('liveBytes');
  await node.ask(fill, count);
  await sleep(EXPIRY_MS - seconds * 1000);
  // The median leaves out the two or three garbage collections with which V8 shrinks the heap of a process that has become idle.
  const percents: number[] = [];
  while (percents.length < seconds) {
    const cpuBefore = await cpuSecondsOf(nodes);
    await sleep(1000);
    percents.push(100 * ((await cpuSecondsOf(nodes)) - cpuBefore));
  }
  console.log(`idle: ${median(percents).toFixed(1)}% of a core in the median second, and ${Math.max(...percents).toFixed(1)}% at most`);
  // Outcomes expire with the next command.
  await node.ask('createActors', 1);
  const after = await node.ask('liveBytes');
  const [heap, buffers] = (['heapUsed', 'external'] as const).map((kind) => Math.round((after[kind] - before[kind]) / count));
  console.log(`per ${subject}: ${heap} bytes of heap and ${buffers} of buffers; ${Math.round(after.rss / 2 ** 20)} MiB resident in all`);
  const ms = await restart(nodes, 0);
  console.log(`first call ${(ms / 1000).toFixed(1)} s after a restart, with ${(await cpuSecondsOf(nodes)).toFixed(1)} s of CPU`);
};

const MODES: Readonly<Record<string, (nodes: NodeProcess[]) => Promise<void>>> = {
  async speed(nodes) {
    for (const [label, method, callers, keys] of LOADS) {
      const before = await cpuSecondsOf(nodes);
      const loads = await Promise.all(nodes.slice(0, callers).map((node) => node.ask('load', method, callers, keys, seconds)));
      const calls = sum(loads.map((load) => load.calls));
      const cpuSeconds = (await cpuSecondsOf(nodes)) - before;
      console.log(`${label}: ${Math.round(calls / seconds)} per second, ${Math.round((1e6 * cpuSeconds) / calls)} µs of CPU per call`);
    }
  },

  async failover(nodes) {
    for (const method of ['hit', 'hitAsync'] as const)
      for (const [index, { settings }] of nodes.entries()) {
        const loads = Promise.all(nodes.filter((_, other) => other !== index).map((node) => node.ask('load', method, 5, 1000, seconds)));
        await sleep((seconds * 1000) / 3);
        await restart(nodes, index, loads);
        const longestMs = Math.max(...(await loads).map((load) => load.longestMs));
        console.log(`${settings.self} killed: the longest ${method === 'hit' ? 'synchronous' : 'async'} call took ${longestMs} ms`);
      }
  },

  async streaming(nodes) {
    const [writer, reader] = nodes as [NodeProcess, NodeProcess];
    await writer.ask('fillHistory', 'long', count);
    await writer.ask('append', 'warm-up', 100, APPENDS, 0);
    const cpuSeconds = { long: 0, empty: 0 };
    for (let round = 0; round < APPEND_ROUNDS; round++)
      for (const kind of ['long', 'empty'] as const) {
        const before = await cpuSecondsOf(nodes);
        await writer.ask('append', kind === 'long' ? kind : `empty ${round}`, 100, APPENDS, 0);
        cpuSeconds[kind] += (await cpuSecondsOf(nodes)) - before;
      }
    const [long, empty] = Object.values(cpuSeconds).map((total) => Math.round((1e6 * total) / (APPEND_ROUNDS * APPENDS)));
    console.log(`append: ${long} µs of CPU with ${count} entries, and ${empty} µs with an empty history`);

    for (const subscribers of [1, 1000]) {
      await reader.ask('subscribe', 'long', subscribers);
      await writer.ask('append', 'long', 1, POSTS, POST_PAUSE_MS);
      await sleep(1000);
      const { delaysMs, reads } = await reader.ask('unsubscribe');
      const [p50, p99] = [0.5, 0.99].map((quantile) =>
        delaysMs.toSorted((a, b) => a - b)[Math.floor(quantile * delaysMs.length)]?.toFixed(1),
      );
      console.log(
        `${subscribers} subscribers: p50 ${p50} ms, p99 ${p99} ms; ${POSTS} posts caused ${reads} reads and ${delaysMs.length} decodings`,
      );
    }
    console.log(`100 tasks: ${Math.round((await writer.ask('stream', 100, seconds)) / seconds)} chunks per second`);
  },

  async capacity(nodes) {
    const node = nodes[0] as NodeProcess;
    await node.ask('createActors', count, 'open');
    await sleep(EXPIRY_MS);
    await node.ask('createActors', 1);
    const { heapUsed, rss } = await node.ask('liveBytes');
    console.log(`${count} actors: ${Math.round(heapUsed / 2 ** 20)} MiB of heap, and ${Math.round(rss / 2 ** 20)} MiB resident`);
    await node.ask('stop');
    const ms = await restart(nodes, 0);
    console.log(`first call ${(ms / 1000).toFixed(1)} s after a restart, with ${(await cpuSecondsOf(nodes)).toFixed(1)} s of CPU`);
  },

  async writes(nodes) {
    const node = nodes[0] as NodeProcess;
    await node.ask('writeDocuments', count, bytes);
    const before = await cpuSecondsOf(nodes);
    const { calls, longestMs } = await node.ask('writeDocuments', count, bytes, seconds);
    // The rows of the last checkpoint are still on their way to the file.
    await sleep(FLUSH_MS);
    const cpuMicroseconds = Math.round((1e6 * ((await cpuSecondsOf(nodes)) - before)) / calls);
    console.log(`${Math.round(calls / seconds)} writes per second, ${cpuMicroseconds} µs of CPU each; the longest took ${longestMs} ms`);
  },

  async cold(nodes) {
    await nodes[0]?.ask('writeDocuments', count, bytes);
    for (const node of nodes) while ((await node.ask('storedActors')) < count) await sleep(100);
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.lmdb'));
    console.log(`files of ${files.map((name) => Math.round(statSync(join(folder, name)).size / 2 ** 20)).join(', ')} MiB`);
    for (const result of await Promise.all(nodes.map((node) => node.ask('mixDocuments', count, bytes, seconds)))) console.log(result);
  },

  scrub: async () => measureScrub(folder, count, bytes),
  size: (nodes) => measureSize(nodes, 'idle actor', 'createActors'),
  timers: (nodes) => measureSize(nodes, 'timer', 'setTimers'),
};

const [mode = ''] = positionals;
const run = MODES[mode];
if (run === undefined || values.help || !(seconds > 0 && count > 0 && bytes >= 0)) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}
const folder = await mkdtemp(join(tmpdir(), 'synod-bench-actors-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
const peers: Record<string, string> = {};
for (const id of ['speed', 'failover', 'streaming', 'cold'].includes(mode) ? ['a', 'b', 'c'] : ['a']) peers[id] = await freeAddress();
const nodes = Object.keys(peers).map((self) => new NodeProcess({ self, peers, directory: join(folder, self), onDisk: values['on-disk'] }));
await Promise.all(nodes.map((node) => node.ask('ready')));
await run(nodes);
await Promise.all(nodes.map((node) => node.kill()));
