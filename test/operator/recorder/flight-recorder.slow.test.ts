import fs, { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { type Logger, type Node, type NodeEvent, silentLogger } from '@synod/core';
import type { TracedEvent } from '@synod/core/tracing';
import { recorder } from '@synod/operator';
import { Subject } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FlightRecorder } from '../../../packages/operator/src/recorder/flight-recorder.js';
import { TraceBuffer } from '../../../packages/operator/src/recorder/trace-buffer.js';
import { TraceFiles } from '../../../packages/operator/src/recorder/trace-files.js';
import { tracesIn } from '../../../packages/playground/src/traces/parse-traces.js';
import { recordingOfTraces } from '../../../packages/playground/src/traces/traces-to-recording.js';
import { called } from '../command.js';
import { threeNodes } from '../nodes.js';

const MB = 1 << 20;

const folder = (): string => {
  const made = mkdtempSync(join(tmpdir(), 'synod-traces-'));
  onTestFinished(() => rmSync(made, { recursive: true, force: true }));
  return made;
};

const unpacked = (file: string): string => gunzipSync(readFileSync(file)).toString();

const vote = (first: number): TracedEvent => {
  const entry = {
    type: 3,
    time: 1.7e12,
    session: 1,
    seq: first,
    floor: 0,
    origin: 'a',
    learner: '',
    payload: Uint8Array.of(7),
    firstBallot: '1.a',
  };
  return { at: first / 8, node: 'a', event: 'vote', ballot: { round: 1, node: 'a' }, first, entries: [entry] } as TracedEvent;
};

test('the trace stays within its memory limit, and a rare event outlives thousands of others', () => {
  const memory = new TraceBuffer(MB, false);
  memory.add({ at: 0, node: 'a', event: 'lead', ballot: { round: 1, node: 'a' }, by: ['a', 'b'] } as TracedEvent);
  for (let first = 0; first < 20_000; first++) memory.add(vote(first));
  expect(memory.size).toBeLessThanOrEqual(MB);
  const [lead, ...votes] = [...memory.lines()].map((line) => JSON.parse(line));
  expect(lead).toEqual({ at: 0, node: 'a', event: 'lead', ballot: { round: 1, node: 'a' }, by: ['a', 'b'] });
  expect(votes.length).toBeGreaterThan(3_000);
  expect(votes.map(({ first }) => first)).toEqual(votes.map((_, i) => 20_000 - votes.length + i));
});

test('frequent events without a slot are sampled', () => {
  const memory = new TraceBuffer(MB, false);
  for (let i = 0; i < 4_000; i++) memory.add({ at: i, node: 'a', event: 'fast path', instance: `b.${i}` } as TracedEvent);
  const kept = [...memory.lines()].length;
  expect(kept).toBeGreaterThanOrEqual(200);
  expect(kept).toBeLessThan(220);
});

test('the decision of a fast quorum is serialized as it was traced', () => {
  const memory = new TraceBuffer(MB, false);
  const event = { at: 3, event: 'fastChoose', group: 'kv', role: 'leader', ballot: { round: 2, node: 'b', step: -1 }, slot: 17 };
  const entry = { type: 3, time: 4, session: 5, seq: 6, floor: 0 };
  memory.add({ ...event, node: 'a', entry: { ...entry, payload: Uint8Array.of(7) } } as TracedEvent);
  expect([...memory.lines()].map((line) => JSON.parse(line))).toEqual([{ ...event, entry: { ...entry, payload: { bytes: 1 } } }]);
});

test('command payloads are recorded only on request', () => {
  const [without, all] = [false, true].map((keeps) => {
    const memory = new TraceBuffer(MB, keeps);
    memory.add(vote(5));
    return JSON.parse([...memory.lines()].join()).entries[0].payload;
  });
  expect(without).toEqual({ bytes: 1 });
  expect(all).toEqual({ bytes: 1, base64: Buffer.of(7).toString('base64') });
});

test('a recorder without enough memory is refused', () => {
  expect(() => recorder({ memory: 1000 })).toThrow('memory is 1000; it must be 1048576 bytes or more');
});

/** A fake node whose events the test emits. `newRecorder` creates a recorder for it, as a new process would. */
const fakeNode = () => {
  const [trace$, events$, failure$] = [new Subject<TracedEvent>(), new Subject<NodeEvent>(), new Subject<Error>()];
  const node = { id: 'a', trace$, events$, failure$, status: () => ({ state: 'running', groups: {} }) } as unknown as Node;
  const newRecorder = (directory: string, logger: Logger = silentLogger): FlightRecorder =>
    new FlightRecorder(node, logger, new TraceBuffer(MB, false), new TraceFiles(directory, node.id));
  return { trace$, events$, failure$, newRecorder };
};

/** A fake node with a running recorder. */
const recorded = () => {
  const directory = join(folder(), 'traces');
  const { trace$, events$, failure$, newRecorder } = fakeNode();
  const waiters: ((line: string) => void)[] = [];
  const made = newRecorder(directory, { ...silentLogger, info: (line) => waiters.shift()?.(line) });
  made.start();
  onTestFinished(() => made.stop());
  const files = (): readonly string[] =>
    readdirSync(directory)
      .filter((name) => name.endsWith('.gz'))
      .map((name) => unpacked(join(directory, name)));
  return { made, directory, trace$, events$, failure$, files, nextLine: () => new Promise<string>((resolve) => waiters.push(resolve)) };
};

test('a node writes one trace file when a group is unavailable', async () => {
  const { trace$, events$, files, nextLine } = recorded();
  trace$.next(vote(5));
  const line = nextLine();
  for (const seconds of [3, 33]) events$.next({ event: 'unavailable', group: 'shop', seconds, reason: 'no node leads' });
  expect(await line).toContain('group shop has been unavailable for at least 3 s: no node leads');
  const [text = '', ...others] = files();
  expect(others).toEqual([]);
  const [trace] = tracesIn(text);
  expect(trace).toMatchObject({ node: 'a', why: 'group shop has been unavailable for at least 3 s: no node leads' });
  expect(trace?.events.map(({ event }) => event)).toEqual(['vote', 'says', 'says']);
});

test('a recorder that runs or stops makes no synchronous call that a hung disk would block', async () => {
  const { made, directory, events$, nextLine } = recorded();
  const calls = ['appendFileSync', 'writeFileSync', 'mkdirSync', 'readdirSync', 'renameSync', 'rmSync', 'statfsSync'] as const;
  const spies = calls.map((name) => vi.spyOn(fs, name));
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
  const line = nextLine();
  events$.next({ event: 'unavailable', group: 'shop', seconds: 3, reason: 'no node leads' });
  await line;
  await expect.poll(() => readFileSync(join(directory, 'a-running.trace'), 'utf8'), { timeout: 60_000 }).toContain('no node leads');
  await made.stop();
  const paths = spies.flatMap((spy) => spy.mock.calls.map(([path]) => String(path)));
  expect(paths.filter((path) => path.startsWith(directory))).toEqual([]);
});

test('a recorder stops although the deletion of its file hangs', async () => {
  const { made } = recorded();
  const rm = vi.spyOn(fs.promises, 'rm').mockReturnValue(new Promise(() => {}));
  syncBuiltinESMExports();
  vi.useFakeTimers();
  try {
    await Promise.all([made.stop(), vi.runAllTimersAsync()]);
    expect(rm).toHaveBeenCalled();
  } finally {
    vi.useRealTimers();
    rm.mockRestore();
    syncBuiltinESMExports();
  }
});

test('a failing node writes its trace synchronously, and keeps the newest files', () => {
  const { trace$, failure$, files } = recorded();
  trace$.next(vote(5));
  for (let i = 0; i < 12; i++) failure$.next(new Error(`the disk is gone ${i}`));
  const whys = files().map((text) => tracesIn(text)[0]?.why);
  expect(whys.length).toBeLessThanOrEqual(8);
  expect(whys).toContain('node a failed: the disk is gone 11');
});

test('a killed process leaves a trace of its node events and elections; a clean stop leaves none', async () => {
  const directory = join(folder(), 'traces');
  const { trace$, events$, newRecorder } = fakeNode();
  const killed = newRecorder(directory);
  killed.start();
  trace$.next({ at: 5, node: 'a', event: 'lead', ballot: { round: 1, node: 'a' } } as TracedEvent);
  for (let first = 0; first < 50; first++) trace$.next(vote(first));
  events$.next({ event: 'transport', status: 'connected', node: 'b' });
  await expect.poll(() => readFileSync(join(directory, 'a-running.trace'), 'utf8')).toContain('connected');
  expect(readdirSync(directory)).toEqual(['a-running.trace']);
  // The first recorder is not stopped, as if its process had been killed.
  const next = newRecorder(directory);
  next.start();
  const [trace, ...others] = readdirSync(directory).flatMap((name) => tracesIn(unpacked(join(directory, name))));
  expect(others).toEqual([]);
  expect(trace?.node).toBe('a');
  expect(trace?.why).toMatch(/^the process of node a was killed .*, at an unknown time between \S+Z and its restart at \S+Z$/);
  expect(trace?.events.map(({ event }) => event)).toEqual(['lead', 'says']);
  await killed.stop();
  await next.stop();
  const last = newRecorder(directory);
  last.start();
  await last.stop();
  expect(readdirSync(directory).length).toBe(1);
});

test('"synod record" collects the traces of all nodes, and the playground shows them', async () => {
  const cluster = await threeNodes({}, { besides: (self) => (self === 'c' ? [] : [recorder()]) });
  await cluster.node('b').of(cluster.counters).submit(2);
  const to = join(folder(), 'last-night');
  const { exit, out } = await called('record', to, '--at', cluster.at());
  expect(exit).toBe(0);
  expect(out).toMatch(/now\.trace\.gz +\S+ \w+ +a and b +now/);
  expect(out).toContain('node c is not included: node c has no recorder: start it with the recorder() part');
  const { protocol, nodes, violation, lines } = recordingOfTraces(tracesIn(unpacked(join(to, 'now.trace.gz'))));
  expect({ protocol, nodes, violation }).toEqual({ protocol: 'multi-paxos', nodes: ['a', 'b', 'c'], violation: undefined });
  expect(lines.some(({ text }) => /acceptor votes at .* for slot \d+ = b #1$/.test(text))).toBe(true);
});
