import { between } from '../delay-distributions.js';
import { linksOf } from '../faults/link-selection.js';
import type { Direction } from '../simulated-network.js';
import { type FaultInjector, linksBetween } from './fault-injector.js';
import type { BackgroundName, ConditionName } from './liveness-types.js';

/** The nodes that a condition may affect. */
export interface Targets {
  readonly leader: string;
  /** A node that could lead. If a node had an earlier outage or lags, it is this one. */
  readonly follower: string;
  /** A minority of the members. */
  readonly victims: readonly string[];
}

type Condition = (faults: FaultInjector, targets: Targets) => void;

/** Longer than any history. */
const FOREVER_MS = 10_000_000;
const CRASH_LOOP_DOWNTIME_MS = 1000;
/** With a longer round trip, the calls of the slow node would exceed their deadline without any fault of the protocol. */
const MAX_ADDED_ROUND_TRIP_MS = 700;
const RESET_INTERVAL_MS = between(1500, 2500);
const MAX_RECONNECT_MS = 100;

/** Builds a condition that affects each victim. `peer` is the leader, or a follower if the victim leads. */
const eachVictim =
  (begin: (faults: FaultInjector, victim: string, peer: string) => void): Condition =>
  (faults, { leader, follower, victims }) => {
    for (const victim of victims) begin(faults, victim, victim === leader ? follower : leader);
  };

type Way = 'in' | 'out' | 'both';

const linksAt = (node: string, peers: readonly string[], way: Way): readonly Direction[] =>
  linksBetween(node, peers).filter(([from]) => way === 'both' || (way === 'out') === (from === node));

/** Builds a condition that cuts each victim's links with some peers. */
const cutting = (way: Way, peersOf: (faults: FaultInjector, peer: string) => readonly string[]): Condition =>
  eachVictim((faults, victim, peer) => faults.cut(linksAt(victim, peersOf(faults, peer), way)));

/** Builds a condition that cuts the leader's links with the clients. */
const cuttingClients =
  (way: Way): Condition =>
  (faults, { leader }) =>
    faults.cut(linksAt(leader, faults.clientNodes, way));

const cutAllExcept = (faults: FaultInjector, center: string): void =>
  void faults.cut(linksOf(faults.world.members).filter((link) => !link.includes(center)));

const kill = (faults: FaultInjector, node: string): void => {
  faults.connectivity.faulty.add(node);
  faults.crash(node);
};

/** Marks a node as faulty. Only a crash ends its fault. */
const disable = (faults: FaultInjector, node: string): void => {
  faults.connectivity.faulty.add(node);
  faults.onEnd(() => faults.world.crash(node));
};

const slowDownDisk = (faults: FaultInjector, node: string, syncMs: number): void =>
  faults.onEnd(faults.world.host(node).disk.slow((latency) => ({ ...latency, sync: between(0.8 * syncMs, syncMs) })));

/** The lasting faults. `chain`, `quorum loss`, `constrained` and a `deaf` leader are the partitions of `consensus/RULES.md` §9. */
export const CONDITIONS: Readonly<Record<ConditionName, Condition>> = {
  none: () => {},
  dead: eachVictim(kill),
  frozen: eachVictim((faults, victim) => {
    disable(faults, victim);
    faults.world.pause(victim, FOREVER_MS);
  }),
  deaf: cutting('in', ({ nodes }) => nodes),
  mute: cutting('out', ({ nodes }) => nodes),
  'deaf to members': cutting('in', ({ world }) => world.members),
  'mute to members': cutting('out', ({ world }) => world.members),
  'cut from members': cutting('both', ({ world }) => world.members),
  'deaf to one': cutting('in', (_, peer) => [peer]),
  'mute to one': cutting('out', (_, peer) => [peer]),
  chain: cutting('both', (_, peer) => [peer]),
  'quorum loss': (faults, { follower }) => cutAllExcept(faults, follower),
  constrained: (faults, { leader, follower }) => {
    cutAllExcept(faults, follower);
    faults.cut(linksBetween(leader, [follower]));
  },
  'lagging candidate': (faults, { leader }) => kill(faults, leader),
  'clients cut': cuttingClients('both'),
  'clients unheard': cuttingClients('in'),
  'clients unanswered': cuttingClients('out'),
  'clients reach one': (faults, { follower }) => {
    for (const member of faults.world.members) if (member !== follower) faults.cut(linksBetween(member, faults.clientNodes));
  },
  flapping: eachVictim((faults, victim) => {
    const { world, nodes, scenario } = faults;
    faults.interruptRepeatedly(victim, scenario.conditionMs, scenario.conditionMs, () =>
      world.scheduler.schedule(world.network.sever(linksBetween(victim, nodes)), scenario.conditionMs),
    );
  }),
  stuttering: eachVictim((faults, victim) => {
    const { conditionMs } = faults.scenario;
    faults.interruptRepeatedly(victim, conditionMs, conditionMs / 4, () => faults.world.pause(victim, conditionMs));
  }),
  'crash loop': eachVictim((faults, victim) =>
    faults.interruptRepeatedly(victim, CRASH_LOOP_DOWNTIME_MS, 2 * faults.scenario.conditionMs, () => {
      faults.crash(victim);
      faults.world.scheduler.schedule(() => faults.restart(victim), CRASH_LOOP_DOWNTIME_MS);
    }),
  ),
  'slow link': eachVictim((faults, victim) => {
    const addedMs = Math.min(faults.scenario.conditionMs, MAX_ADDED_ROUND_TRIP_MS);
    const peers = faults.nodes.filter((node) => !faults.addedRoundTripMs.has(node));
    faults.addedRoundTripMs.set(victim, addedMs);
    faults.world.network.degradeLinks(linksBetween(victim, peers), (base) => ({
      ...base,
      delay: (random) => base.delay(random) + addedMs / 2,
    }));
  }),
  'slow disk': eachVictim((faults, victim) => {
    faults.connectivity.faulty.add(victim);
    faults.excludedLeaders.set(victim, 'slow disks');
    slowDownDisk(faults, victim, faults.scenario.conditionMs);
  }),
  'hung disk': eachVictim((faults, victim) => {
    faults.onEnd(faults.world.host(victim).disk.impair(() => 'hang'));
    disable(faults, victim);
  }),
};

/** The conditions that start with a follower that has missed commands. */
export const LAGGING_CONDITIONS: readonly ConditionName[] = ['constrained', 'lagging candidate'];

/** Builds a background that repeatedly resets the connections that `select` returns, each as a member and its peer. */
const resetting =
  (select: (faults: FaultInjector, leader: string) => readonly Direction[]) =>
  (faults: FaultInjector): void =>
    faults.repeat(RESET_INTERVAL_MS, () => {
      const { random, world } = faults;
      const reconnectMs = random.between(1, MAX_RECONNECT_MS);
      for (const [member, peer] of select(faults, faults.leader ?? random.pick(world.members))) faults.reset(member, peer, reconnectMs);
    });

const randomConnection = ({ random, world }: FaultInjector, member: string, peers: readonly string[]): readonly Direction[] =>
  random
    .shuffle(peers.filter((peer) => peer !== member && world.host(peer).up))
    .slice(0, 1)
    .map((peer) => [member, peer]);

/** The faults that may accompany a condition. */
export const BACKGROUNDS: Readonly<Record<BackgroundName, (faults: FaultInjector) => void>> = {
  none: () => {},
  'member resets': resetting((faults, leader) => randomConnection(faults, leader, faults.world.members)),
  'client resets': resetting(({ clientNodes }, leader) => clientNodes.map((client) => [leader, client])),
  'random resets': resetting((faults) => randomConnection(faults, faults.random.pick(faults.world.members), faults.nodes)),
  'frame loss': ({ world, nodes, scenario }) =>
    void world.network.degradeLinks(linksOf(nodes), (base) => ({ ...base, loss: scenario.lossPerMille })),
  'slow disks': (faults) => {
    for (const member of faults.world.members) slowDownDisk(faults, member, faults.scenario.slowSyncMs);
  },
};
