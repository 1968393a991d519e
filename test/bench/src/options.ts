import { tmpdir } from 'node:os';
import type { parseArgs } from 'node:util';
import { choiceFrom, numberFrom, UsageError, wholeNumberFrom } from '../../../packages/redis-store/dist/cli-helpers.js';
import { STORAGES, type StorageName, TRANSPORTS } from '../../../packages/redis-store/dist/config.js';
import { DEFAULT_TRANSPORT } from '../../../packages/redis-store/dist/default-transport.js';
import { BENCH_PROTOCOLS, type BenchProtocol } from './agreements.js';
import { RIVALS, type Rival } from './connections/rivals.js';
import { CHECK_NAMES, type CheckName } from './counts/budgets.js';
import { SECTION_NAMES, type SectionName } from './publish/results.js';

export const HELP = `Measures the store and other parts of Synod, with all nodes and clients on this machine.

  npm run bench [-- MODE] [OPTIONS]

Without a mode, a client process calls three store processes. The results are compared with the bare loop: a minimal program that sends
each batch to two other processes over ZeroMQ, syncs it in all three, and replies. CPU times exclude NATS servers.

Modes:
  --publish                measure everything in docs/design/benchmarks.md, and rewrite its tables, its charts and the README's figures.
                           Takes about 40 minutes, downloads miniflare and Restate once, and exits with 1 if a measurement fails
  --overview               one line each for a cold and a warm client, 1 MB values, and 100 groups
  --counts                 count work and compare it with budgets; exits with 1 if one is exceeded. Needs Linux, but no idle machine
  --connections 1,50,500   SET, then GET, over this many connections to the leader, compared with other servers. If the first number is
                           1, the first writes after the start are also reported, as "cold"
  --groups 1000            the cost of this many idle groups, and of a command when 512 callers use them in turn
  --replace 1000000        the effect on 64 writers of replacing a node that has lost its disk, in a store with this many keys
  --catch-up 200           the time for a node to catch up on this many MB, and the effect on 64 writers
  --keys 1000000,10000000  the load rate, slowest read and restart time of a store with this many keys
  --distance 5             the latency of one client at each node, with this one-way delay in ms, for separate and shared keys
  --scale 1,2,4            the CPU time per command of each role, with clients at the leader, at the followers, and at this many
                           dedicated nodes. Uses 400 connections, or --connections. Takes three minutes per number
  --drafts 3,5             the writes of a replicated value in log formats 11 and 12, in clusters of these sizes. The callers are
                           on the leader. For a stable ratio, use many short rounds, as with --seconds 0.4 --pairs 11
  --queue                  BullMQ jobs per second with a concurrency of 50, on the store and on one Redis that syncs every write
  --sqlite                 SQLite writes per second from --clients callers, compared with an unreplicated database, and with dqlite if
                           it is installed
  --sqlite-data 1000       the restart time, memory, pauses and rebuild time of SQLite nodes with this many MB
  --sqlite-large 3000      the time, memory and bytes written to import, back up, restore and transfer this many MB of SQLite data.
                           Needs five times that much disk space, and fails if a node uses more than 600 MB of memory
  --threads 2              the throughput of 64 groups with this many worker threads, and with none
  --watches 10000          the latency of writes, reads and watches, with this many watches of a replicated value. A run without
                           options ends with this row
  --recorder               the flight recorder's share of the CPU time

Options (a list is comma-separated, and its items are measured in turn):
  --clients LIST           commands in flight. Default: 1,16,64,256,1024
  --seconds N              the duration of each measurement. Default: 4, or 0.5 with --publish
  --warmup N               seconds of load before a measurement. Default: 5, 8 with --publish, or 20 with --scale.
                           With --queue, each second stands for 2,500 jobs
  --pairs N                rounds of measurements, whose median is reported. Default: 1, or 5 with --publish
  --bytes N                the size of a value. Default: 64
  --reads N                the fraction of commands that read, from 0 to 1. The bare loop only writes. Default: 0
  --protocol LIST          multi-paxos (default), fast-paxos, epaxos, or multi-paxos-leases, whose leader answers reads locally
  --transport LIST         tcp, zmq, nats (starts a nats-server), or memory (one process). Default: zmq without a mode, otherwise tcp
  --storage LIST           file (default), level or memory
  --against LIST           with --connections: etcd, jetstream, redis. Default: all that are installed. Each syncs every write, except
                           an old NATS server, which is marked "unsynced"
  --only LIST              with --publish: ${SECTION_NAMES.join(', ')}
                           with --counts: ${CHECK_NAMES.join(', ')}
  --entries N              with --publish: the size of the large state in the section "pauses". Default: 1000000
  --duration N             with --publish: the seconds of each run in that section, and of four rates in "overload". Default: 40
  --long-duration N        the same for its runs with the replicated value, of which there are four. Default: 300
  --times N                with --keys: how often each key is written. Default: 1
  --directory DIR          where nodes keep their data. Default: the system's temporary directory
  --json                   print one JSON object per line instead of a table
`;

export const OPTIONS = {
  publish: { type: 'boolean', default: false },
  overview: { type: 'boolean', default: false },
  counts: { type: 'boolean', default: false },
  only: { type: 'string' },
  clients: { type: 'string', default: '1,16,64,256,1024' },
  connections: { type: 'string' },
  against: { type: 'string' },
  groups: { type: 'string' },
  replace: { type: 'string' },
  'catch-up': { type: 'string' },
  keys: { type: 'string' },
  entries: { type: 'string', default: '1000000' },
  duration: { type: 'string', default: '40' },
  'long-duration': { type: 'string', default: '300' },
  times: { type: 'string', default: '1' },
  distance: { type: 'string' },
  scale: { type: 'string' },
  drafts: { type: 'string' },
  queue: { type: 'boolean', default: false },
  sqlite: { type: 'boolean', default: false },
  'sqlite-data': { type: 'string' },
  'sqlite-large': { type: 'string' },
  threads: { type: 'string' },
  watches: { type: 'string' },
  recorder: { type: 'boolean', default: false },
  seconds: { type: 'string' },
  warmup: { type: 'string' },
  pairs: { type: 'string' },
  bytes: { type: 'string', default: '64' },
  reads: { type: 'string', default: '0' },
  protocol: { type: 'string', default: 'multi-paxos' },
  transport: { type: 'string' },
  storage: { type: 'string', default: 'file' },
  directory: { type: 'string', default: tmpdir() },
  json: { type: 'boolean', default: false },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

export const BENCH_TRANSPORTS = ['memory', ...TRANSPORTS] as const;
export type BenchTransport = (typeof BENCH_TRANSPORTS)[number];

export interface BenchOptions {
  /** If set, measures only these sections of the benchmarks page, and rewrites it. */
  readonly publish: readonly SectionName[] | undefined;
  /** The size of the large state in the section `pauses`, and the seconds of its ordinary and long runs. */
  readonly entries: number;
  readonly duration: number;
  readonly longDuration: number;
  /** Runs only the overview. */
  readonly overview: boolean;
  /** If set, runs only these count-based checks. */
  readonly counts: readonly CheckName[] | undefined;
  readonly clients: readonly number[];
  /** The numbers of connections. If unset, the benchmark uses callers within a process. */
  readonly connections: readonly number[] | undefined;
  /** The rivals for `connections`. */
  readonly against: readonly Rival[];
  /** If set, measures only this many idle groups. */
  readonly groups: number | undefined;
  /** If set, measures only the replacement of a node in a store with this many keys. */
  readonly replace: number | undefined;
  /** If set, measures only a node that catches up on this many MB. */
  readonly catchUp: number | undefined;
  /** If set, measures only stores with these numbers of keys. */
  readonly keys: readonly number[] | undefined;
  /** How often each of those keys is written. */
  readonly times: number;
  /** If set, measures only the latency between nodes that are this many ms apart. */
  readonly distance: number | undefined;
  /** If set, measures only the CPU time of each process, with these numbers of nodes that only serve clients. */
  readonly scale: readonly number[] | undefined;
  /** Measures only job queues. */
  readonly queue: boolean;
  /** Measures only a SQLite database on three nodes. */
  readonly sqlite: boolean;
  /** If set, measures only a SQLite database of this many MB. */
  readonly sqliteData: number | undefined;
  /** If set, measures only the import, backup, restore and catch-up of a SQLite database of this many MB. */
  readonly sqliteLarge: number | undefined;
  /** If set, measures only a node with this many threads. */
  readonly threads: number | undefined;
  /** If set, measures only this many watches. */
  readonly watches: number | undefined;
  /** Measures only the cost of the recorder. */
  readonly recorder: boolean;
  readonly seconds: number;
  readonly warmup: number;
  readonly pairs: number;
  readonly bytes: number;
  readonly reads: number;
  /** If set, the sizes of the clusters in which the cost of drafts is measured. */
  readonly drafts: readonly number[] | undefined;
  /** Never empty, like `transports` and `storages`. */
  readonly protocols: readonly BenchProtocol[];
  readonly transports: readonly BenchTransport[];
  readonly storages: readonly StorageName[];
  readonly directory: string;
  readonly json: boolean;
}

type GivenOptions = ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>['values'];

/** Upper limits. That of connections follows from the limit on open files. */
const MAX = { clients: 65_536, connections: 10_000, keys: 100_000_000, scale: 20, drafts: 9 };

/** Throws `UsageError`. */
export const parseBenchOptions = (given: GivenOptions): BenchOptions => {
  const choices = <T extends string>(
    name: 'against' | 'only' | 'protocol' | 'transport' | 'storage',
    text: string,
    allowed: readonly T[],
  ): readonly T[] => text.split(',').map((each) => choiceFrom(name, each, allowed));
  const counts = (name: keyof typeof MAX, text: string): readonly number[] =>
    text.split(',').map((count) => wholeNumberFrom(name, count, 1, MAX[name]));
  const ofProcesses =
    given.connections ?? given.replace ?? given['catch-up'] ?? given.keys ?? given.scale ?? (given.queue ? '' : undefined);
  const protocols = choices('protocol', given.protocol, BENCH_PROTOCOLS);
  const transports = choices('transport', given.transport ?? (ofProcesses === undefined ? 'zmq' : DEFAULT_TRANSPORT), BENCH_TRANSPORTS);
  if (ofProcesses !== undefined && transports.includes('memory'))
    throw new UsageError(
      `--transport: found "memory" with --${(['connections', 'replace', 'catch-up', 'keys'] as const).find((name) => given[name] !== undefined) ?? (given.queue ? 'queue' : 'scale')}, whose nodes are processes; expected one of ${TRANSPORTS.join(', ')}`,
    );
  if (given.replace !== undefined && protocols.includes('epaxos'))
    throw new UsageError('--replace does not work with --protocol epaxos, whose members are fixed');
  if (given.scale !== undefined && protocols.includes('epaxos'))
    throw new UsageError('--scale does not work with --protocol epaxos, whose nodes have all roles');
  if (given.drafts !== undefined && protocols.some((name) => name !== 'multi-paxos' && name !== 'fast-paxos'))
    throw new UsageError('--drafts works only with --protocol multi-paxos and fast-paxos');
  if (given.against !== undefined && given.connections === undefined) throw new UsageError('--against requires --connections');
  if (given.only !== undefined && !given.counts && !given.publish) throw new UsageError('--only requires --counts or --publish');
  const selected = <T extends string>(all: readonly T[]): readonly T[] =>
    given.only === undefined ? all : choices('only', given.only, all);
  return {
    publish: given.publish ? selected(SECTION_NAMES) : undefined,
    entries: wholeNumberFrom('entries', given.entries, 1, MAX.keys),
    duration: numberFrom('duration', given.duration, 0.1, 3600),
    longDuration: numberFrom('long-duration', given['long-duration'], 0.1, 3600),
    overview: given.overview,
    counts: given.counts ? selected(CHECK_NAMES) : undefined,
    clients: counts('clients', given.clients),
    connections: given.connections === undefined ? undefined : counts('connections', given.connections),
    against: given.against === undefined ? RIVALS : choices('against', given.against, RIVALS),
    threads: given.threads === undefined ? undefined : wholeNumberFrom('threads', given.threads, 1, 64),
    watches: given.watches === undefined ? undefined : wholeNumberFrom('watches', given.watches, 1, 1_000_000),
    groups: given.groups === undefined ? undefined : wholeNumberFrom('groups', given.groups, 1, 10_000),
    replace: given.replace === undefined ? undefined : wholeNumberFrom('replace', given.replace, 1, 100_000_000),
    catchUp: given['catch-up'] === undefined ? undefined : wholeNumberFrom('catch-up', given['catch-up'], 1, 100_000),
    keys: given.keys === undefined ? undefined : counts('keys', given.keys),
    times: wholeNumberFrom('times', given.times, 1, 1_000_000),
    distance: given.distance === undefined ? undefined : numberFrom('distance', given.distance, 0, 1000),
    scale: given.scale === undefined ? undefined : counts('scale', given.scale),
    drafts: given.drafts === undefined ? undefined : counts('drafts', given.drafts),
    seconds: numberFrom('seconds', given.seconds ?? (given.publish ? '0.5' : '4'), 0.1, 3600),
    warmup: numberFrom('warmup', given.warmup ?? (given.scale !== undefined ? '20' : given.publish ? '8' : '5'), 0, 600),
    pairs: wholeNumberFrom('pairs', given.pairs ?? (given.publish ? '5' : '1'), 1, 100),
    bytes: wholeNumberFrom('bytes', given.bytes, 0, 1 << 20),
    reads: numberFrom('reads', given.reads, 0, 1),
    protocols,
    transports,
    storages: choices('storage', given.storage, STORAGES),
    directory: given.directory,
    recorder: given.recorder,
    queue: given.queue,
    sqlite: given.sqlite,
    sqliteLarge: given['sqlite-large'] === undefined ? undefined : wholeNumberFrom('sqlite-large', given['sqlite-large'], 1, 100_000),
    sqliteData: given['sqlite-data'] === undefined ? undefined : wholeNumberFrom('sqlite-data', given['sqlite-data'], 1, 100_000),
    json: given.json,
  };
};
