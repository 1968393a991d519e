// The cost of replicated values, in CPU time: node --expose-gc test/bench/values.mjs [CHECKOUT]
// Linux only. One node in memory. CHECKOUT is a built checkout, by default this one.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Container } from 'inversify';

const load = (path) => import(pathToFileURL(resolve(process.argv[2] ?? '.', 'packages/core/dist', path)).href);
const core = await load('index.js');
const { Replica } = await load('replication/replica.js');
const { barrierEntry, emptyEntry, EntryType, NEWEST_FORMAT } = await load('replication/log/entry.js').catch(() =>
  // Its path in earlier releases.
  load('replication/entry.js'),
);

/** Returns the CPU time of the main thread. The garbage collector's threads do not delay a node. */
const cpuMicroseconds = () => Number.parseInt(readFileSync('/proc/thread-self/schedstat', 'utf8'), 10) / 1000;
const report = (what, amount, unit) => console.log(`${what.padEnd(52)} ${amount.toFixed(2).padStart(10)} ${unit}`);
const measure = (times, run) => {
  for (let i = 0; i < times / 5; i++) run(-i - 1);
  globalThis.gc?.();
  const start = cpuMicroseconds();
  for (let i = 0; i < times; i++) run(i);
  return (cpuMicroseconds() - start) / times;
};

/** A replica that executes one command per slot. */
const replicaOf = (initial, apply, read = () => 0) => {
  const container = new Container();
  container.load(core.state({ initial, apply, read }));
  const codec = core.msgpack();
  const codecs = { command: codec, result: codec, query: codec, answer: codec };
  const batches = { commands: codec.batch, results: codec.batch };
  const machine = container.get(Symbol.for('@synod/core/state-machine'));
  const replica = new Replica(machine, codecs, undefined, undefined, batches);
  const blank = { ...emptyEntry(EntryType.Noop, 0), firstBallot: '1.a' };
  replica.execute(barrierEntry(0, '1.a', NEWEST_FORMAT));
  replica.execute({ ...blank, type: EntryType.Open, payload: new Uint8Array(16) });
  let seq = 0;
  const submit = (command) =>
    replica.execute({ ...blank, type: EntryType.Batch, session: 1, seq: ++seq, floor: seq, payload: codec.encode([command]) });
  return { machine, replica, submit, query: () => replica.query(codec.encode(0)) };
};
const item = (i) => ({ name: `item ${i}`, count: ((Math.abs(i) * 7919) % 10_007) | 0 });
const items = (length) => Array.from({ length }, (_, i) => item(i));
const mapOf = (size) => new Map(items(size).map((one) => [one.name, one]));

const wholeNode = async (name, add, call, commandsPerCaller) => {
  const part = core.replicated({ initial: { total: 0 }, commands: { add }, reads: {} });
  const transport = core.memoryTransport(new core.MemoryNetwork());
  const node = await core.startNode({ self: 'a', cluster: core.colocated(['a']) }, transport, core.memoryStorage(), part);
  const calls = node.of(part);
  const caller = async (commands) => {
    for (let i = 0; i < commands; i++) await call(calls);
  };
  const rounds = [];
  for (let round = 0; round < 9; round++) {
    const start = cpuMicroseconds();
    await Promise.all(Array.from({ length: 256 }, () => caller(commandsPerCaller)));
    rounds.push((cpuMicroseconds() - start) / 256 / commandsPerCaller);
  }
  await node.stop();
  report(`${name}, 256 callers, whole node`, Math.min(...rounds), 'µs');
};

const counter = () =>
  wholeNode(
    'counter',
    (value, n) => (value.total += n),
    (calls) => calls.add(1),
    400,
  );

const rejections = async () => {
  const call = (calls) => calls.add(1).catch(() => {});
  await wholeNode('a returned rejection', () => ({ code: 'NO_FUNDS', message: 'insufficient funds' }), call, 20);
  const fail = () => {
    throw Object.assign(new Error('insufficient funds'), { code: 'NO_FUNDS' });
  };
  await wholeNode('a thrown rejection', fail, call, 20);
};

const insert = () => {
  const { machine, submit } = replicaOf({ all: mapOf(1_000_000) }, ({ all }, i) => all.set(`new ${i}`, item(i)).size);
  const empty = replicaOf({}, () => 0);
  report('a slot whose command does nothing', measure(200_000, empty.submit), 'µs');
  report('a slot with one insert into a Map of 1,000,000', measure(200_000, submit), 'µs');
  const apply = (i) => machine.apply(i + 1_000_000, { index: i, time: 0 });
  report('that insert alone, as a transaction', measure(200_000, apply), 'µs');
};

const snapshot = () => {
  const { replica, submit } = replicaOf({ all: mapOf(500_000) }, ({ all }, i) => all.set(`new ${i}`, item(i)).size);
  submit(0);
  globalThis.gc?.();
  let [longest, start, i] = [0, cpuMicroseconds(), 0];
  for (const _ of replica.snapshot()) {
    submit(++i);
    longest = Math.max(longest, cpuMicroseconds() - start);
    start = cpuMicroseconds();
  }
  report('longest pause in a snapshot of a Map of 500,000', longest / 1000, 'ms');
};

const scans = () => {
  const sum = (list) => {
    let total = 0;
    for (const { count } of list) total += count;
    return total;
  };
  const scan = replicaOf({ list: items(10_000) }, ({ list }) => sum(list));
  report('a command scans 10,000 objects', measure(300, scan.submit) / 1000, 'ms');
  const sort = replicaOf(
    { list: items(10_000) },
    ({ list }, i) => list.sort((a, b) => ((a.count * i) % 997) - ((b.count * i) % 997)).length,
  );
  report('a command sorts 10,000 objects', measure(30, sort.submit) / 1000, 'ms');
  const filter = replicaOf(
    { list: items(100_000) },
    () => 0,
    ({ list }) => list.filter(({ count }) => count < 10).length,
  );
  filter.submit(0);
  report('a read filters 100,000 objects', measure(100, filter.query) / 1000, 'ms');
};

for (const [name, run] of Object.entries({ counter, rejections, insert, snapshot, scans }))
  if ((process.env.ONLY ?? name) === name) await run();
