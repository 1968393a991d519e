import { setTimeout as sleep } from 'node:timers/promises';
import { KEYS, type Load, type Measured } from '../closed-loop.js';
import { ServedContender } from '../connections/contender.js';
import { versionOf } from '../connections/server-process.js';
import { measureOverload } from '../overload/measure.js';
import { measurePauses } from '../pauses/measure.js';
import { measureRestate } from '../restate/measure.js';
import { DEFAULT_WATCHES, timeWatches, WRITES_PER_SECOND } from '../watches.js';
import { WorkerProcess } from '../worker-process.js';
import { compareWithEtcd } from './compare-with-etcd.js';
import { DurableObjects } from './durable-objects.js';
import { type Deployment, LibraryCluster } from './library-cluster.js';
import { NatsCluster } from './nats-cluster.js';
import {
  ACTORS,
  CALLERS,
  DELAYS_MS,
  FAILURES,
  MULTI_PAXOS,
  NETWORK_CALLERS,
  PLAIN_SQLITE,
  type Point,
  READERS,
  REPLICATED,
  type SectionName,
  STORE,
  TRANSPORT_LABELS,
  type TransportName,
  WATCH_ROWS,
} from './results.js';
import type { Run } from './run.js';

/** V8 optimizes code that runs per batch soonest when batches are small. */
const WARM_UP_CALLERS = 4;
/** The part of `seconds` for which each load runs before it is measured. */
const RAMP_UP = 0.2;
const MAX_FILL_SECONDS = 60;
const MAX_FAILOVER_TRIALS = 3;
/** A load that runs only once runs for this multiple of `seconds`. */
const SINGLE_ROUND_FACTOR = 2;
/** Watches are measured at a low rate, so they run for this multiple of `seconds`. */
const WATCH_SECONDS_FACTOR = 40;
/** The transports differ by less than one round varies, so they take more and shorter turns. */
const TRANSPORT_TURNS = { perPair: 3, secondsFactor: 0.5 };

const DEFAULT: Deployment = { application: 'multiPaxos', transport: 'tcp' };

const PRODUCTS: Readonly<Record<string, Deployment>> = {
  [REPLICATED]: DEFAULT,
  SQLite: { ...DEFAULT, application: 'sqlite' },
};

const TRANSPORTS: readonly (readonly [system: string, deployment: Deployment])[] = [
  [TRANSPORT_LABELS.tcp, DEFAULT],
  [TRANSPORT_LABELS.zmq, { ...DEFAULT, transport: 'zmq' }],
  ['Bare `zeromq`', { ...DEFAULT, transport: 'zmq', isBare: true }],
  [TRANSPORT_LABELS.nats, { ...DEFAULT, transport: 'nats' }],
  ['Bare `nats`', { ...DEFAULT, transport: 'nats', isBare: true }],
];

const NETWORKS: Readonly<Record<string, Deployment>> = {
  [MULTI_PAXOS]: DEFAULT,
  '`fastPaxos`, TCP': { ...DEFAULT, application: 'fastPaxos' },
  '`epaxos`, TCP': { ...DEFAULT, application: 'epaxos' },
  '`speculativePaxos`, NATS': { application: 'speculativePaxos', transport: 'nats' },
};

const RIVALS = ['jetstream', 'redis'] as const;
type Rival = (typeof RIVALS)[number];

const PROGRAMS: Readonly<Record<Rival, readonly [name: string, program: string]>> = {
  jetstream: ['JetStream', 'nats-server'],
  redis: ['Redis', 'redis-server'],
};

const labelOf = (rival: Rival, { parts }: ServedContender): string => {
  const [name, program] = PROGRAMS[rival];
  return `${name} ${versionOf(program)}${rival === 'redis' ? ', unreplicated' : ''}${parts.storage === 'unsynced' ? ', no sync' : ''}`;
};

const loadOf = ({ bytes }: Run, clients: number, seconds: number, isRead = false): Load => ({
  clients,
  seconds,
  bytes,
  reads: Number(isRead),
});

const figuresOf = ({ operations, seconds, ...latencies }: Measured) => ({ perSecond: operations / seconds, ...latencies });

/** Ramps a load up, and measures it. */
const measure = async <T>(target: { run(load: Load): Promise<T> }, load: Load): Promise<T> => {
  await target.run({ ...load, seconds: load.seconds * RAMP_UP });
  return target.run(load);
};

const withCluster = (run: Run, name: string, deployment: Deployment, work: (cluster: LibraryCluster) => Promise<void>): Promise<void> =>
  run.attempt(name, () => LibraryCluster.use({ ...deployment, directory: run.newDirectory(), bytes: run.bytes }, work));

/** Runs all deployments at once, and passes their clusters to `work` in the same order. */
const withClusters = (run: Run, [first, ...rest]: readonly Deployment[], work: (all: LibraryCluster[]) => Promise<void>): Promise<void> =>
  first === undefined
    ? work([])
    : LibraryCluster.use({ ...first, directory: run.newDirectory(), bytes: run.bytes }, (cluster) =>
        withClusters(run, rest, (others) => work([cluster, ...others])),
      );

const followerOf = async (cluster: LibraryCluster): Promise<WorkerProcess> => cluster.node((await cluster.roles()).follower);

/** Gives each transport one turn under a load. The order rotates with the round. */
const compareTransports = async (run: Run, clusters: readonly LibraryCluster[], load: Load, round: number): Promise<void> => {
  const figures: ReturnType<typeof figuresOf>[] = [];
  for (const turn of clusters.keys()) {
    const i = (round + turn) % clusters.length;
    figures[i] = figuresOf(await measure(await followerOf(clusters[i]!), load));
  }
  for (const [i, [system, { transport, isBare }]] of TRANSPORTS.entries()) {
    const ratioTo = (other: number): number => figures[i]!.perSecond / figures[other]!.perSecond;
    const bare = isBare ? -1 : TRANSPORTS.findIndex(([, other]) => other.isBare && other.transport === transport);
    run.record({ system, callers: load.clients, ...figures[i]!, ofTcp: ratioTo(0), ...(bare >= 0 && { ofBare: ratioTo(bare) }) });
  }
};

export const SECTIONS: Readonly<Record<SectionName, (run: Run) => Promise<void>>> = {
  async products(run) {
    await run.attempt(PLAIN_SQLITE, async () => {
      const plain = await WorkerProcess.start({ role: 'sqlite alone', directory: run.newDirectory(), bytes: run.bytes });
      const measured = await measure(plain, loadOf(run, 1, run.seconds * SINGLE_ROUND_FACTOR)).finally(() => plain.stop());
      run.record({ system: PLAIN_SQLITE, callers: 1, ...figuresOf(measured) });
    });
    for (const [system, deployment] of Object.entries(PRODUCTS))
      await withCluster(run, system, deployment, async (cluster) => {
        const leader = async () => cluster.node((await cluster.roles()).leader);
        await (await leader()).run(loadOf(run, WARM_UP_CALLERS, run.warmup));
        for (let round = 0; round < run.pairs; round++)
          for (const callers of CALLERS)
            run.record({ system, callers, ...figuresOf(await measure(await leader(), loadOf(run, callers, run.seconds))) });
      });
  },

  etcd: (run) => run.attempt('etcd', () => compareWithEtcd(run)),

  /** The systems take turns under each load, so that they see the same machine. */
  async rivals(run) {
    const contenders = new Map<string, ServedContender>();
    await run.attempt(STORE, async () => {
      const parts = { protocol: 'multi-paxos', transport: 'tcp', storage: 'file' } as const;
      contenders.set(STORE, await ServedContender.synod(parts, run.newDirectory(), run.bytes));
    });
    for (const rival of RIVALS)
      await run.attempt(rival, async () => {
        const contender = await ServedContender.rival(rival, run.newDirectory(), run.bytes);
        contenders.set(labelOf(rival, contender), contender);
      });
    // Only the client of a rival is JavaScript, so it warms up sooner.
    for (const [system, contender] of contenders)
      await run.attempt(system, () => contender.run(loadOf(run, WARM_UP_CALLERS, system === STORE ? run.warmup : run.warmup / 4)));
    for (let round = 0; round < run.pairs; round++)
      for (const isRead of [false, true])
        for (const callers of isRead ? READERS : CALLERS)
          for (const [system, contender] of contenders)
            await run.attempt(system, async () => {
              const { opsPerSecond, p50ms, p99ms } = await measure(contender, loadOf(run, callers, run.seconds, isRead));
              run.record({ system, callers, isRead, perSecond: opsPerSecond, p50ms, p99ms });
            });
    await Promise.all([...contenders.values()].map((contender) => contender.stop()));
  },

  /** Synod and `workerd` take turns under each load. */
  async actors(run) {
    for (const [kind, application, method] of [
      ['synchronous', 'actors', 'set'],
      ['async', 'asyncActors', 'setAsync'],
    ] as const)
      await withCluster(run, `${kind} methods`, { ...DEFAULT, application }, (cluster) =>
        DurableObjects.use(run.newDirectory(), async (objects) => {
          const targets = Object.entries({
            [`${ACTORS}, ${kind}`]: { run: async (load: Load) => cluster.node((await cluster.roles()).leader).run(load) },
            [`\`workerd\` ${objects.version}, unreplicated, ${kind}`]: { run: (load: Load) => objects.run(method, load) },
          });
          for (const [, target] of targets) {
            // `workerd` creates a database at the first call to each object.
            await target.run({ ...loadOf(run, WARM_UP_CALLERS, MAX_FILL_SECONDS), commands: KEYS });
            await target.run(loadOf(run, WARM_UP_CALLERS, run.warmup));
          }
          for (let round = 0; round < run.pairs; round++)
            for (const callers of CALLERS)
              for (const [system, target] of targets)
                run.record({ system, callers, ...figuresOf(await measure(target, loadOf(run, callers, run.seconds))) });
        }),
      );
  },

  restate: ({ attempt, newDirectory, record, bytes, seconds, warmup, pairs }) =>
    attempt('Restate', () => measureRestate({ directory: newDirectory(), bytes, seconds, warmup, pairs }, record)),

  transports: (run) =>
    run.attempt('transports', () =>
      withClusters(
        run,
        TRANSPORTS.map(([, deployment]) => deployment),
        async (clusters) => {
          for (const cluster of clusters) await (await followerOf(cluster)).run(loadOf(run, WARM_UP_CALLERS, run.warmup * 0.75));
          for (let round = 0; round < run.pairs * TRANSPORT_TURNS.perPair; round++)
            for (const callers of [1, NETWORK_CALLERS])
              await compareTransports(run, clusters, loadOf(run, callers, run.seconds * TRANSPORT_TURNS.secondsFactor), round);
        },
      ),
    ),

  async networks(run) {
    for (const [system, deployment] of Object.entries(NETWORKS))
      await withCluster(run, system, deployment, async (cluster) => {
        await (await followerOf(cluster)).run(loadOf(run, WARM_UP_CALLERS, run.warmup * 0.75));
        for (const delayMs of DELAYS_MS) {
          await cluster.setDelay(delayMs);
          for (const callers of [1, NETWORK_CALLERS]) {
            const measured = await measure(await followerOf(cluster), loadOf(run, callers, run.seconds * SINGLE_ROUND_FACTOR));
            run.record({ system, callers, delayMs, ...figuresOf(measured) });
          }
        }
      });
  },

  watches: (run) =>
    run.attempt('watches', async () => {
      const options = { ...run, seconds: run.seconds * WATCH_SECONDS_FACTOR, directory: run.newDirectory() };
      const { before, after } = await timeWatches(DEFAULT_WATCHES, options);
      const record = (system: string, watches: number, latencies: Pick<Point, 'p50ms' | 'p99ms'>): void =>
        run.record({ system, watches, callers: 1, perSecond: WRITES_PER_SECOND, ...latencies });
      for (const kind of ['write', 'read'] as const) {
        record(WATCH_ROWS[kind], 0, before[kind]);
        record(WATCH_ROWS[kind], DEFAULT_WATCHES, after[kind]);
      }
      record(WATCH_ROWS.emission, DEFAULT_WATCHES, after.emission);
    }),

  failover: async (run) => {
    const trials = Math.min(run.pairs, MAX_FAILOVER_TRIALS);
    for (const transport of Object.keys(TRANSPORT_LABELS) as TransportName[])
      await withCluster(run, `failover over ${transport}`, { ...DEFAULT, transport }, async (cluster) => {
        for (const [system, signal] of [
          [FAILURES.crash, 'SIGKILL'],
          [FAILURES.hang, 'SIGSTOP'],
        ] as const)
          for (let trial = 0; trial < trials; trial++) {
            const { leader, follower } = await cluster.roles();
            run.record({
              system,
              transport,
              ...(await measureOutage(run, cluster.node(follower), () => cluster.node(leader).signal(signal))),
            });
            await cluster.node(leader).stop();
            await cluster.start(leader);
            await cluster.awaitService();
          }
      });
    for (const system of [FAILURES.ownNatsServer, FAILURES.sharedNatsServer])
      for (let trial = 0; trial < trials; trial++)
        await run.attempt(system, () =>
          NatsCluster.use((nats) =>
            withCluster(run, system, { ...DEFAULT, transport: 'nats', natsUrls: nats.urls }, async (cluster) => {
              const { leader, follower } = await cluster.roles();
              if (system === FAILURES.sharedNatsServer) {
                await cluster.node(follower).stop();
                await cluster.start(follower, leader);
                await cluster.awaitService();
              }
              const server = await nats.serverOf(leader);
              run.record({ system, transport: 'nats', ...(await measureOutage(run, cluster.node(follower), () => server.freeze())) });
            }),
          ),
        );
  },

  overload: measureOverload,

  pauses: measurePauses,
};

/** Calls `fail` in the middle of one caller's load. The load outlasts the outage, because it waits for the call in flight. */
const measureOutage = async (run: Run, caller: WorkerProcess, fail: () => void): Promise<Omit<Point, 'system'>> => {
  const [measured] = await Promise.all([
    caller.run(loadOf(run, 1, run.seconds * SINGLE_ROUND_FACTOR)),
    sleep(run.seconds * 1000).then(fail),
  ]);
  return { callers: 1, ...figuresOf(measured) };
};
