import { tmpdir } from 'node:os';
import { choiceFrom, numberFrom, UsageError, wholeNumberFrom } from '../../../packages/redis-store/dist/cli-helpers.js';
import { STORAGES, type StorageName, TRANSPORTS } from '../../../packages/redis-store/dist/config.js';
import { DEFAULT_TRANSPORT } from '../../../packages/redis-store/dist/default-transport.js';
import { BENCH_PROTOCOLS, type BenchProtocol } from './agreements.js';
import { RIVALS, type Rival } from './connections/rivals.js';
import { CHECK_NAMES, type CheckName } from './counts/budgets.js';

export const HELP = `Measures the store against the bare loop: the least program in Node that sends a batch to two others over
ZeroMQ's sockets, syncs on all three, and answers. Three node processes and a client process each, on this machine. With
--transport memory all of it, and the bare loop beside it, is one process without sockets. CPU is told of these processes, not of a
NATS server.

  npm run bench [-- OPTIONS]

  --clients 1,16,64,256,1024  how many commands are under way at a time
  --overview                  instead of --clients: what stands out, a line each. One client after a start, and beside the bare loop; values
                              of 1 MB; 100 groups beside 10
  --counts                    instead of --clients: checks that count work, and so also hold on a busy Linux machine. Each has a budget,
                              and the exit code is 1 if one is exceeded
  --only large,shared-logs    with --counts: the checks to run, of executions, groups, large, lone, import, shared-logs; all unless given
  --connections 1,50,500      instead of --clients: so many connections to the node that leads, first SET alone, then GET alone; CPU is
                              that of the servers. If the first number is 1, its first writes after the start are reported too, as "cold"
  --against etcd,jetstream,redis
                              what is measured beside that: three members of etcd, three servers of NATS with JetStream, one real Redis;
                              each syncs every write, but for servers of NATS that cannot ("unsynced"); what is not on this machine is
                              left out
  --groups 1000               instead of --clients: what so many groups cost that nobody asks for anything, and what a command costs if 512
                              callers use them in turn
  --replace 1000000           instead of --clients: what 64 clients notice while a node of a store with so many keys, whose disk is lost, is
                              replaced
  --catch-up 200              instead of --clients: how long a node takes to catch up that was away while so many MB were written, and what
                              64 clients notice who go on writing meanwhile
  --keys 1000000,10000000     instead of --clients: how fast a store is filled with so many keys, how long a read waits meanwhile, and how
                              long a node takes to start again
  --times 1                   how often each of these keys is written
  --distance 5                instead of --clients: how long one client at each of three nodes waits that are so many ms apart, over TCP,
                              if they write and read keys of their own, and if they write the same
  --scale 1,2,4               instead of --clients: what each process does for a SET and a GET of 400 clients, or as many as --connections
                              says: at the leader, at the two others, and at so many nodes of their own, which only take clients, while
                              the others play all roles, or either lead or vote; and what follows for nodes that have machines of their
                              own. Each number takes three minutes
  --queue                     instead of --clients: how many jobs of BullMQ a worker process does in a second, 50 at a time, on the store, and
                              on one real Redis that syncs every write
  --sqlite                    writes a second to an SQLite database at three nodes, by so many --clients in the process of one of them,
                              beside one database alone that syncs each write, and beside dqlite if it is installed
  --sqlite-data 1000          instead of --clients: with so many MB in that database, how long a start takes, the memory and the pauses of the
                              nodes, and how long a node without data takes to have everything
  --sqlite-large 3000         instead of --clients: the time, memory and bytes written for the import, backup, restore and catch-up of an
                              SQLite database of so many MB. Needs five times that on disk, and fails above 600 MB of memory per node
  --threads 2                 instead of --clients: what a node with 64 groups does in so many threads, beside itself without
  --recorder                  instead of --clients: what part of the processor time of three nodes, in one process, their recorders take
  --seconds 4                 of each measurement
  --warmup 5                  seconds for which each load runs before it is measured, so that V8 has optimized it; with --scale 20,
                              since many processes share this machine. With --queue, 2,500 jobs for each second, however long they take
  --pairs 1                   measurements of both in turn; the median is told (figures to quote: 5)
  --bytes 64                  of a value
  --reads 0                   the part of commands that read, 0 to 1 (the bare loop only writes)
  --protocol multi-paxos,fast-paxos
                              by what the nodes agree: multi-paxos unless given; fast-paxos; epaxos; multi-paxos-leases, whose leader
                              reads without asking the others ("reads": "lease"). Several are measured in turn, each in the same
                              minutes, as are several of these two:
  --transport tcp,nats        over what the nodes talk: tcp; zmq; nats, for which a nats-server is started; memory, in one process.
                              Unless given: zmq, as the bare loop does, and with --connections, --replace, --catch-up and --keys tcp, as the store does
  --storage file,level        file, level, memory; each with each of the others; file unless given
  --directory DIR             where the logs are; the system's temporary directory unless given
  --json                      one object a line instead of a table
`;

export const OPTIONS = {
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
  times: { type: 'string', default: '1' },
  distance: { type: 'string' },
  scale: { type: 'string' },
  queue: { type: 'boolean', default: false },
  sqlite: { type: 'boolean', default: false },
  'sqlite-data': { type: 'string' },
  'sqlite-large': { type: 'string' },
  threads: { type: 'string' },
  recorder: { type: 'boolean', default: false },
  seconds: { type: 'string', default: '4' },
  warmup: { type: 'string' },
  pairs: { type: 'string', default: '1' },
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
  /** Measures only the cost of the recorder. */
  readonly recorder: boolean;
  readonly seconds: number;
  readonly warmup: number;
  readonly pairs: number;
  readonly bytes: number;
  readonly reads: number;
  /** Never empty, like `transports` and `storages`. */
  readonly protocols: readonly BenchProtocol[];
  readonly transports: readonly BenchTransport[];
  readonly storages: readonly StorageName[];
  readonly directory: string;
  readonly json: boolean;
}

type Texts = Readonly<
  Record<
    Exclude<
      keyof typeof OPTIONS,
      | 'overview'
      | 'counts'
      | 'only'
      | 'connections'
      | 'against'
      | 'groups'
      | 'replace'
      | 'catch-up'
      | 'keys'
      | 'distance'
      | 'scale'
      | 'threads'
      | 'recorder'
      | 'queue'
      | 'sqlite'
      | 'sqlite-data'
      | 'sqlite-large'
      | 'warmup'
      | 'transport'
      | 'json'
      | 'help'
    >,
    string
  >
> & {
  readonly connections?: string;
  readonly against?: string;
  readonly only?: string;
  readonly groups?: string;
  readonly replace?: string;
  readonly 'catch-up'?: string;
  readonly keys?: string;
  readonly distance?: string;
  readonly 'sqlite-data'?: string;
  readonly 'sqlite-large'?: string;
  readonly scale?: string;
  readonly threads?: string;
  readonly warmup?: string;
  readonly transport?: string;
};

/** Upper limits. That of connections follows from the limit on open files. */
const MAX = { clients: 65_536, connections: 10_000, keys: 100_000_000, scale: 20 };

/** Throws `UsageError`. */
export const parseBenchOptions = (
  given: Texts & Readonly<Record<'overview' | 'counts' | 'json' | 'recorder' | 'queue' | 'sqlite', boolean>>,
): BenchOptions => {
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
      `--transport: found "memory" with --${(['connections', 'replace', 'catch-up', 'keys'] as const).find((name) => given[name] !== undefined) ?? (given.queue ? 'queue' : 'scale')}; allowed are the others, since the nodes are processes`,
    );
  if (given.replace !== undefined && protocols.includes('epaxos'))
    throw new UsageError('--replace: found with --protocol epaxos, whose members are for good those that the store began with');
  if (given.scale !== undefined && protocols.includes('epaxos'))
    throw new UsageError('--scale: found with --protocol epaxos, whose nodes all play every role');
  if (given.against !== undefined && given.connections === undefined)
    throw new UsageError('--against: found without --connections; allowed is with it');
  if (given.only !== undefined && !given.counts) throw new UsageError('--only requires --counts');
  const checks = given.only === undefined ? CHECK_NAMES : choices('only', given.only, CHECK_NAMES);
  return {
    overview: given.overview,
    counts: given.counts ? checks : undefined,
    clients: counts('clients', given.clients),
    connections: given.connections === undefined ? undefined : counts('connections', given.connections),
    against: given.against === undefined ? RIVALS : choices('against', given.against, RIVALS),
    threads: given.threads === undefined ? undefined : wholeNumberFrom('threads', given.threads, 1, 64),
    groups: given.groups === undefined ? undefined : wholeNumberFrom('groups', given.groups, 1, 10_000),
    replace: given.replace === undefined ? undefined : wholeNumberFrom('replace', given.replace, 1, 100_000_000),
    catchUp: given['catch-up'] === undefined ? undefined : wholeNumberFrom('catch-up', given['catch-up'], 1, 100_000),
    keys: given.keys === undefined ? undefined : counts('keys', given.keys),
    times: wholeNumberFrom('times', given.times, 1, 1_000_000),
    distance: given.distance === undefined ? undefined : numberFrom('distance', given.distance, 0, 1000),
    scale: given.scale === undefined ? undefined : counts('scale', given.scale),
    seconds: numberFrom('seconds', given.seconds, 0.1, 3600),
    warmup: numberFrom('warmup', given.warmup ?? (given.scale === undefined ? '5' : '20'), 0, 600),
    pairs: wholeNumberFrom('pairs', given.pairs, 1, 100),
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
