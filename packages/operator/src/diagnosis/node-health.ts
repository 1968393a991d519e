import type { DurationStats } from '../status/stats-window.js';
import { formatList, msText } from '../text/format.js';
import { actorStatusOf } from '../view/actor-status.js';
import { type GroupView, type NodeView, unqueriedNodes } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';
import { THREAD_POOL_ADVICE } from './stalled-disks.js';

/** A disk is slow if its mean sync time is at least this many ms and at least `SLOW_SYNC_FACTOR` times the median of the other nodes. */
const SLOW_SYNC_MS = 5;
const SLOW_SYNC_FACTOR = 4;
/** Mean sync time in ms from which a disk is slow regardless of the other nodes. */
const VERY_SLOW_SYNC_MS = 50;
/** Mean event-loop lag in ms above which a process counts as overloaded. */
const MAX_EVENT_LOOP_LAG_MS = 200;
/** Min number of samples for a meaningful mean. With fewer, a single stall could dominate it. */
const MIN_SAMPLES = 20;
/** Clock skew in ms from which a clock is reported. */
const NOTABLE_CLOCK_SKEW_MS = 2_000;
/**
 * Clock skew in ms from which `synod why` reports a problem instead of a mere note, because certificates and callers' deadlines are checked
 * against the clock.
 */
const SEVERE_CLOCK_SKEW_MS = 60_000;
/** Number of leader changes within a minute from which leadership counts as unstable. */
const UNSTABLE_ELECTIONS_PER_MINUTE = 4;
/** A restart explains this many leader changes: the node gives up its leadership, and may be preferred again afterwards. */
const ELECTIONS_PER_RESTART = 2;
/** A node's statistics cover at least this many seconds, unless it has started within them. */
const FULL_WINDOW_SECONDS = 55;

interface NodeSyncTime {
  readonly name: string;
  readonly mean: number;
}

/** Reports slow disks. Every command waits for the disks of a majority, and a leader's disk delays the commands that it leads. */
export const slowDisks: Check = (view) => {
  const { nodes, groups } = view;
  const syncs = nodes.flatMap(({ name, status }): NodeSyncTime[] => {
    const mean = trimmedMean(status?.lately?.syncs);
    return mean === undefined ? [] : [{ name, mean }];
  });
  return syncs.flatMap(({ name, mean }): Finding | [] => {
    const others = syncs.filter((other) => other.name !== name);
    const median = medianOf(others.map((other) => other.mean));
    if (!(mean >= VERY_SLOW_SYNC_MS || (median !== undefined && mean >= SLOW_SYNC_MS && mean >= SLOW_SYNC_FACTOR * median))) return [];
    const led = groups.filter(({ leader }) => leader === name);
    const leads = led.length > 0;
    const faster = fastestOf(others.filter((other) => 2 * other.mean <= mean && led.every((group) => maySucceed(other.name, group))));
    const compared =
      median === undefined
        ? unqueriedNodes(view).length > 0
          ? 'pass the ports of the other nodes with --at to compare their disks'
          : 'no other node has reported enough recent writes to compare'
        : `${formatList(others.map((other) => `${other.name} ${msText(other.mean)}`))}`;
    return {
      code: 'SLOW_DISK',
      weight: 'slow',
      text: `Recently, the disk of ${name} took ${msText(mean)} to make a record durable (${compared}). Commands wait for it whenever its vote is needed${leads ? ', and it leads' : ''}.`,
      advice: `Check for other writers on that disk, and whether it is failing. ${THREAD_POOL_ADVICE}${leads && faster !== undefined ? ` Until then, move leadership with "synod transfer --to ${faster}".` : ''}`,
      short: 'slow disk',
      nodes: [name],
    };
  });
};

/** False if the leader would refuse a transfer to `node`, because it is no member or `election` does not list it. */
const maySucceed = (node: string, { leader = '', reports }: GroupView): boolean =>
  [reports.get(leader)?.members, reports.get(leader)?.successors].every(
    (nodes) => !Array.isArray(nodes) || nodes.length === 0 || nodes.includes(node),
  );

const fastestOf = (syncs: readonly NodeSyncTime[]): string | undefined => [...syncs].sort((a, b) => a.mean - b.mean)[0]?.name;

const medianOf = (values: readonly number[]): number | undefined => [...values].sort((a, b) => a - b)[values.length >> 1];

/**
 * Returns the mean without the longest sample, which may come from a single suspension of the process. Returns undefined if there are too
 * few samples.
 */
const trimmedMean = ({ count = 0, mean = 0, atMost = mean }: Partial<DurationStats> = {}): number | undefined =>
  count < MIN_SAMPLES ? undefined : Math.max(0, (mean * count - atMost) / (count - 1));

/** Reports overloaded processes, as measured by event-loop lag. */
export const overloadedNodes: Check = ({ nodes }) =>
  nodes.flatMap(({ name, status }): Finding | [] => {
    const lagMs = trimmedMean(status?.lately?.lag) ?? 0;
    if (lagMs <= MAX_EVENT_LOOP_LAG_MS) return [];
    return {
      code: 'BUSY',
      weight: 'slow',
      text: `Node ${name} has an average event-loop lag of ${msText(lagMs)}: its process or its machine is overloaded.`,
      advice: 'Look for long computations in the program, other programs on the machine, and garbage collection near the memory limit.',
      short: 'overloaded',
      nodes: [name],
    };
  });

/** Reports clock skew between nodes, allowing for the round-trip time of the status requests. */
export const skewedClocks: Check = ({ nodes }) => {
  const withClock = nodes.filter((node): node is NodeView & Required<Pick<NodeView, 'clock'>> => node.clock !== undefined);
  const median = medianOf(withClock.map(({ clock }) => (clock.least + clock.most) / 2));
  if (median === undefined || withClock.length < 2) return [];
  const [one, other] = withClock.map(({ name }) => name);
  return withClock.flatMap(({ name, clock }): Finding | [] => {
    const skewMs = clock.least > median ? clock.least - median : clock.most < median ? clock.most - median : 0;
    if (Math.abs(skewMs) < NOTABLE_CLOCK_SKEW_MS) return [];
    return {
      code: 'CLOCK_OFF',
      weight: Math.abs(skewMs) < SEVERE_CLOCK_SKEW_MS ? 'note' : 'may soon',
      // With only two clocks, there is no way to know which one is right.
      text: `${withClock.length === 2 ? `The clocks of ${one} and ${other} are ${msText(Math.abs(skewMs))} apart` : `The clock of ${name} is ${msText(Math.abs(skewMs))} ${skewMs > 0 ? 'ahead of' : 'behind'} the other clocks`}. No data is lost, but keys and deadlines may expire at the wrong time.`,
      advice: 'Compare the clocks with a reliable time source, correct the wrong ones, and keep all synchronized (NTP).',
      short: 'wrong clock',
      nodes: withClock.length === 2 ? withClock.map((each) => each.name) : [name],
    };
  });
};

/** Reports frequent leader changes that a rolling restart does not explain. */
export const frequentElections: Check = ({ nodes }) => {
  const seen = nodes.map(({ name, status }) => ({
    name,
    changes: status?.lately?.leaderChanges ?? 0,
    seconds: status?.lately?.seconds ?? 0,
  }));
  const [worst] = seen.sort((a, b) => b.changes - a.changes);
  const candidates = nodes.filter(({ status }) => Object.values(status?.groups ?? {}).some(({ roles }) => roles?.includes('leader')));
  const restarts = candidates.filter(({ status }) => (status?.lately?.seconds ?? FULL_WINDOW_SECONDS) < FULL_WINDOW_SECONDS).length;
  if (worst === undefined || worst.changes - restarts * ELECTIONS_PER_RESTART < UNSTABLE_ELECTIONS_PER_MINUTE) return [];
  return [
    {
      code: 'RESTLESS',
      weight: 'slow',
      // A node that has just started also counts the first leader.
      text: `Node ${worst.name} has learned of a new leader ${worst.changes} times within ${worst.seconds} s; commands wait each time.`,
      advice: 'Unless "synod transfer" caused this, look for overloaded nodes and packet loss.',
      short: '',
      nodes: [],
    },
  ];
};

/** Reports state machines that stay at an old version because the program on some nodes does not support the newer one. */
export const blockedUpgrades: Check = ({ groups }) =>
  groups.flatMap(({ name, reports }): Finding | [] => {
    const versions = [...reports].flatMap(([node, { version, newestVersion }]) =>
      typeof version === 'number' && typeof newestVersion === 'number' ? [{ node, version, newestVersion }] : [],
    );
    const activeVersion = Math.max(...versions.map(({ version }) => version));
    const newest = Math.max(...versions.map(({ newestVersion }) => newestVersion));
    const old = versions.filter(({ newestVersion }) => newestVersion < newest).map(({ node }) => node);
    // `actorProblems` explains an actor store that stays at version 1.
    const isExplained = activeVersion === 1 && [...reports.values()].some(actorStatusOf);
    if (versions.length === 0 || activeVersion >= newest || isExplained) return [];
    return {
      code: 'OLDER_PROGRAMS',
      weight: 'note',
      text: `Version ${newest} of the state machine of group ${name} is not active yet${old.length === 0 ? '' : `: the program of ${formatList(old)} does not support it`}.`,
      advice:
        old.length === 0
          ? 'It activates within seconds once all nodes that execute the log are up, unless it waits for "upgrade" or its "migrate" fails: check the log.'
          : `Start ${formatList(old)} with the new program. Until then, commands are executed under the rules of version ${activeVersion}.`,
      short: '',
      nodes: old,
      groups: [name],
    };
  });
