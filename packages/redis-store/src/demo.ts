import { setTimeout as sleep } from 'node:timers/promises';
import { choiceFrom, EXIT_FAILURE, numberFrom, onlyOptions, runProgram, UsageError, wholeNumberFrom } from './cli-helpers.js';
import { ThrowawayStore, type ThrowawayStoreOptions } from './cluster/throwaway-store.js';
import { hasLeader, STORAGES, type StorageName, TRANSPORTS, type TransportName } from './config.js';
import { type CheckResult, checkConvergence, checkNoDuplicateWrites, checkNoLostWrites } from './demo/checks.js';
import { DemoWriter } from './demo/demo-writer.js';
import { WriteHistory } from './demo/write-history.js';
import { PROTOCOLS } from './protocol-name.js';

const HELP = `Shows that the store loses nothing: writes through a real Redis client while the leader is killed, a disk is lost, and every node killed.
With epaxos, which has no leader, one node is killed, another cut off, a disk lost, and every node killed.

  redis-store demo [OPTIONS]      or, in a clone of the repository: npm run demo [-- OPTIONS]

  --seconds 2      time between faults
  --writers 16     number of concurrent clients
  --protocol multi-paxos
                   consensus protocol: multi-paxos, fast-paxos or epaxos
  --transport tcp  transport between nodes: tcp, zmq, or nats (starts a nats-server)
  --storage file   storage backend: file or level
  --verbose        prints the nodes' logs
  --help           this text

The nodes listen on free ports, and keep their data in the system's temporary directory. The exit code is 0 if nothing was lost.
`;

/** Max time in ms between two printed events of the demo before it counts as stuck. Two pauses of `--seconds` are added to it. */
const STEP_TIMEOUT_MS = 120_000;

interface Options extends ThrowawayStoreOptions {
  /** How long the demo pauses between two of its events, such as injected faults, in seconds. */
  readonly seconds: number;
  readonly writers: number;
  readonly verbose: boolean;
}

const startedAt = performance.now();
const print = (line: string): void => console.log(`${((performance.now() - startedAt) / 1000).toFixed(1).padStart(5)} s  ${line}`);

let stepTimer: NodeJS.Timeout | undefined;

const logStep = (line: string): void => {
  stepTimer?.refresh();
  print(line);
};

const printTable = (rows: readonly (readonly [string, string])[]): void => {
  const width = Math.max(...rows.map(([name]) => name.length));
  for (const [name, value] of rows) console.log(`  ${name.padEnd(width)}  ${value}`);
};

const loseDisk = async (store: ThrowawayStore, id: string): Promise<void> => {
  await store.wipe(id);
  await store.start(id);
  logStep(`${id} killed, and its disk lost; it runs again with an empty one`);
  const since = performance.now();
  await store.replace(id, await store.leader());
  logStep(`${id} replaced: it votes again, ${(performance.now() - since).toFixed(0)} ms after the request`);
};

/**
 * Injects the faults for a leaderless protocol: suspends one node and destroys another's disk. Its membership is fixed, so the node that
 * lost its disk serves clients but never votes again.
 */
const injectLeaderlessFaults = async (store: ThrowawayStore, [cutOff, lost]: readonly [string, string], seconds: number): Promise<void> => {
  if (process.platform === 'win32') logStep(`${cutOff} is not suspended, because Windows has no SIGSTOP`);
  else {
    logStep(`${cutOff} suspended with SIGSTOP: the others cannot reach it`);
    await store.suspend(cutOff, seconds * 1000);
    logStep(`${cutOff} resumed`);
    await sleep(seconds * 1000);
  }
  await store.wipe(lost);
  await store.start(lost);
  logStep(`${lost} killed, and its disk lost; it runs again with an empty one, and serves through the others`);
  await sleep(seconds * 1000);
};

const runDemo = async (store: ThrowawayStore, { seconds, writers: count, protocol }: Options): Promise<boolean> => {
  const ids = [...store.redisAddresses.keys()];
  const addresses = [...store.redisAddresses.values()];
  await store.start(...ids);
  const isLeaderBased = hasLeader(protocol);
  const leaderOrAny = async (): Promise<string> => (isLeaderBased ? store.leader() : ids[0]!);
  logStep(`nodes ${ids.join(', ')} run, ${isLeaderBased ? `${await leaderOrAny()} leads` : 'and are equal'}; ${count} writers begin`);
  const journal = new WriteHistory();
  const writers = Array.from({ length: count }, (_, i) => new DemoWriter(`w${i}`, addresses, journal, i));
  await sleep(seconds * 1000);

  const leader = await leaderOrAny();
  const before = journal.keys.length;
  const leaderRecovery = journal.awaitRecoveryMs();
  await store.kill(leader);
  logStep(`${isLeaderBased ? 'leader ' : ''}${leader} killed with SIGKILL after ${before} writes`);
  const leaderMs = await leaderRecovery;
  logStep(`writing again after ${leaderMs.toFixed(0)} ms`);
  await sleep(seconds * 1000);
  await store.start(leader);
  logStep(`${leader} runs again${isLeaderBased ? `; ${await leaderOrAny()} leads` : ''}`);
  await sleep(seconds * 1000);
  if (protocol === 'multi-paxos') await loseDisk(store, leader);
  if (!isLeaderBased) await injectLeaderlessFaults(store, [ids[1]!, ids[2]!], seconds);
  const gapWithMajority = journal.takeLongestGap();

  await store.kill(...ids);
  logStep(`all three killed with SIGKILL after ${journal.keys.length} writes`);
  const allRecovery = journal.awaitRecoveryMs();
  await store.start(...ids);
  const allMs = await allRecovery;
  logStep(`all three run again; writing again ${allMs.toFixed(0)} ms after they were started`);
  await sleep(seconds * 1000);
  await Promise.all(writers.map((writer) => writer.stop()));
  logStep(`${count} writers end`);
  const gapWithNone = journal.takeLongestGap();

  // Wait for convergence first, because a read can time out on a node that is still catching up.
  const convergence = await checkConvergence(addresses, 90_000);
  const checks: CheckResult[] = [
    await checkNoLostWrites(journal, store.redisAddresses.get(leader)!),
    await checkNoDuplicateWrites(journal, addresses[0]!),
    convergence,
  ];
  console.log();
  printTable([
    ['acknowledged writes', String(journal.keys.length)],
    ['unknown outcomes', String(journal.unknownKeys.length)],
    ['refused, sent again', String(journal.refusals)],
    [`recovery from the loss of ${isLeaderBased ? 'the leader' : 'a node'}`, `${leaderMs.toFixed(0)} ms`],
    ['recovery from the loss of all three', `${allMs.toFixed(0)} ms (processes started in it)`],
    ['longest gap, two or three nodes up', `${gapWithMajority.toFixed(0)} ms without a commit`],
    ['longest gap, all three killed in it', `${gapWithNone.toFixed(0)} ms without a commit`],
    ...checks.map(({ what, ok, found }) => [what, `${ok ? 'yes' : 'NO'}: ${found}`] as const),
  ]);
  return checks.every(({ ok }) => ok);
};

const main = async (options: Options): Promise<number> => {
  const store = await ThrowawayStore.create(options, (line) => {
    if (options.verbose) print(line);
  });
  const timeoutMs = STEP_TIMEOUT_MS + 2 * options.seconds * 1000;
  stepTimer = setTimeout(() => abort(new Error(`The demo made no progress for ${timeoutMs / 1000} s.`)), timeoutMs);
  const abort = (error: Error): void => {
    console.error([error.message, ...store.lastOutput()].join('\n'));
    void store.destroy().finally(() => process.exit(EXIT_FAILURE));
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => abort(new Error('interrupted')));
  try {
    return (await runDemo(store, options)) ? 0 : EXIT_FAILURE;
  } finally {
    clearTimeout(stepTimer);
    await store.destroy();
  }
};

const OPTIONS = {
  seconds: { type: 'string', default: '2' },
  writers: { type: 'string', default: '16' },
  protocol: { type: 'string', default: 'multi-paxos' },
  transport: { type: 'string', default: 'tcp' },
  storage: { type: 'string', default: 'file' },
  verbose: { type: 'boolean', short: 'v', default: false },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

const parseTransport = (text: string): TransportName => {
  if (text === 'memory')
    throw new UsageError(
      '--transport: found "memory", which runs all nodes in one process, but the demo kills processes; expected one of zmq, tcp, nats',
    );
  return choiceFrom('transport', text, TRANSPORTS);
};

const parseStorage = (text: string): StorageName => {
  const storage = choiceFrom('storage', text, STORAGES);
  if (storage === 'memory')
    throw new UsageError('--storage: found "memory", which loses its data when the demo kills a process; expected one of file, level');
  return storage;
};

await runProgram(async () => {
  const { seconds, writers, protocol, transport, storage, verbose, help } = onlyOptions(OPTIONS);
  if (help) return console.log(HELP);
  process.exit(
    await main({
      seconds: numberFrom('seconds', seconds, 0.1, 600),
      writers: wholeNumberFrom('writers', writers, 1, 500),
      protocol: choiceFrom('protocol', protocol, PROTOCOLS),
      transport: parseTransport(transport),
      storage: parseStorage(storage),
      verbose,
    }),
  );
});
