import { type ClusterView, isHanging, isUp, isWarmingUp } from '../cluster/cluster-view.js';
import { bytesText, formatList, groupsText, sentence, withCommands } from '../format.js';
import { findDuplicates } from './duplicate-nodes.js';
import { type Check, type Finding, groupByValue } from './finding.js';
import { acceptsConnections, peersUnableToReach } from './reachability.js';
import { haveSeveralTransports } from './transport-mismatch.js';
import { awaitsBootstrap, type UnavailableReason, unavailableReason } from './unavailable-reason.js';

/** Reports groups that cannot decide because they have no leader. */
export const withoutLeader: Check = (view) => {
  const blocked = new Map<string, { readonly why: UnavailableReason; readonly groups: readonly string[] }>();
  for (const group of view.groups) {
    const why = unavailableReason(group);
    if (why !== undefined) blocked.set(why.text, { why, groups: [...(blocked.get(why.text)?.groups ?? []), group.name] });
  }
  const unreachable = view.nodes.filter((node) => !isUp(node)).map(({ name }) => name);
  const starting = view.nodes.filter(isWarmingUp).map(({ name }) => name);
  return [...blocked.values()].map(({ why, groups }) => ({
    code: 'NO_LEADER',
    weight: 'nothing commits',
    text: `Nothing can be decided in ${groupsText(groups)}. ${sentence(withCommands(why.text))}`,
    advice:
      why.code === 'VOTERS_LOST_DATA'
        ? 'Restore the previous data of these nodes. If it is permanently lost, the cluster has lost its majority: see "synod recover".'
        : haveSeveralTransports(view.nodes)
          ? 'See below: the nodes use different transports.'
          : unreachable.length > 0 && awaitsBootstrap(view)
            ? `${restartAdvice(view, unreachable)}. No data is lost: nothing has been written yet.`
            : unreachable.length > 0
              ? `${restartAdvice(view, unreachable)}: the group resumes once a majority of the voting nodes is connected. If their disks are permanently lost, see "synod recover".`
              : starting.length > 0
                ? `Wait: ${formatList(starting)} ${starting.length === 1 ? 'is' : 'are'} starting.`
                : 'Fix the cause above; the group resumes once a majority of the voting nodes is connected.',
    short: '',
    nodes: unreachable,
    groups,
  }));
};

/** Returns advice on how to bring unreachable nodes back. */
const restartAdvice = ({ nodes, silent }: ClusterView, unreachable: readonly string[]): string => {
  const hung = nodes.filter(({ name, hangs }) => hangs && unreachable.includes(name)).map(({ name }) => name);
  const accepting = nodes
    .filter(({ name, missedBy }) => unreachable.includes(name) && acceptsConnections(missedBy))
    .map(({ name }) => name);
  if (accepting.length > 0) return `See below why ${formatList(accepting)} cannot be reached, although the address accepts connections`;
  if (hung.length > 0) return `Resume ${formatList(hung)}, which ${hung.length === 1 ? 'is' : 'are'} hung`;
  return `Start ${silent.some(isHanging) ? `those of ${formatList(unreachable)} that are not running` : formatList(unreachable)}, or repair the network between the nodes`;
};

/**
 * Reports nodes that cannot serve their callers in a group, although that group has a leader. Skips nodes that other checks report: those
 * that are starting, were started twice, or are unreachable by all peers.
 */
export const cutOffFromLeader: Check = ({ nodes, groups }) => {
  const isExplained = (name: string): boolean =>
    findDuplicates(nodes).some((copy) => copy.name === name) ||
    nodes.some(
      (node) => node.name === name && (isWarmingUp(node) || (node.heardBy.length === 0 && peersUnableToReach(node, nodes).length > 0)),
    );
  const stuck = groups
    .filter(({ leader }) => leader !== undefined)
    .flatMap(({ name, told: reports }) =>
      [...reports].flatMap(([node, { obstacle }]): [string, string][] =>
        obstacle === undefined || isExplained(node) ? [] : [[name, JSON.stringify([node, obstacle])]],
      ),
    );
  return [...groupByValue(stuck)].map(([key, names]): Finding => {
    const [node, obstacle] = JSON.parse(key) as [string, string];
    return {
      code: 'SERVES_NOBODY',
      weight: 'may soon',
      text: `Node ${node} cannot serve requests in ${groupsText(names)}, although other nodes can. ${sentence(withCommands(obstacle))}`,
      advice: `Repair the network between ${node} and the other nodes; until then, send requests to them.`,
      short: 'unavailable',
      nodes: [node],
      groups: names,
    };
  });
};

/** A disk with fewer free bytes than this is reported as nearly full. Logs and snapshots need some headroom. */
const LOW_DISK_SPACE_BYTES = 1_000_000_000;

const DO_NOT_DELETE_ADVICE = "Do not delete files in a node's data directory.";

const FREE_SPACE_ADVICE = `Free at least ${bytesText(LOW_DISK_SPACE_BYTES)}, or enlarge the disk. No restart is needed. ${DO_NOT_DELETE_ADVICE}`;

/** Reports disks that are so full that new commands are refused, or soon will be. */
export const fullDisks: Check = ({ nodes, groups }) => {
  const refusing = groupByValue(
    groups.flatMap(({ name, told: reports }) =>
      [...reports.values()].flatMap(({ fullDisks = [] }): [string, string][] =>
        (fullDisks as readonly string[]).length === 0 ? [] : [[name, (fullDisks as readonly string[]).join(' ')]],
      ),
    ),
  );
  const full = new Set([...refusing.keys()].flatMap((names) => names.split(' ')));
  const freeBytes = new Map(
    nodes.flatMap(({ name, status }) => (status?.freeBytes === undefined ? [] : [[name, status.freeBytes] as const])),
  );
  const withFreeSpace = (names: readonly string[]): string =>
    formatList(names.map((name) => (freeBytes.has(name) ? `${name} (${bytesText(freeBytes.get(name) as number)} left)` : name)));
  const lowOnSpace = [...freeBytes].filter(([name, bytes]) => bytes < LOW_DISK_SPACE_BYTES && !full.has(name));
  const nearlyFull = lowOnSpace.filter(([, bytes]) => bytes > 0).map(([name]) => name);
  return [
    ...[...refusing].map(([names, inGroups]): Finding => {
      const list = names.split(' ');
      return {
        code: 'DISKS_FULL',
        weight: 'nothing commits',
        text: `New commands are refused in ${groupsText([...new Set(inGroups)])}, but reads still work: the ${disksOf(list, withFreeSpace)} ${list.length === 1 ? 'is' : 'are'} nearly full.`,
        advice: `Free some space or enlarge the disks; new commands are then accepted again, without a restart. ${DO_NOT_DELETE_ADVICE}`,
        short: 'disk full',
        nodes: list,
        groups: [...new Set(inGroups)],
      };
    }),
    ...lowOnSpace.filter(([, bytes]) => bytes === 0).map(([name]) => diskFullFinding(name)),
    ...(nearlyFull.length === 0 ? [] : [lowSpaceFinding(nearlyFull, withFreeSpace)]),
  ];
};

/**
 * Returns the finding for a node whose status reports no free disk space. That figure excludes the space reserved for the log and the next
 * snapshot, so the node can still write for a while.
 */
const diskFullFinding = (name: string): Finding => ({
  code: 'LITTLE_ROOM',
  weight: 'may soon',
  text: `The disk of ${name} is full. Once the space reserved for its log is used up, ${name} stops voting, as if it were down.`,
  advice: FREE_SPACE_ADVICE,
  short: 'disk full',
  nodes: [name],
});

const lowSpaceFinding = (names: readonly string[], withFreeSpace: (names: readonly string[]) => string): Finding => ({
  code: 'LITTLE_ROOM',
  weight: 'may soon',
  text: `Free space is low on the ${disksOf(names, withFreeSpace)}. Once too few nodes have free space, new commands are refused.`,
  advice: FREE_SPACE_ADVICE,
  short: 'disk nearly full',
  nodes: names,
});

const disksOf = (names: readonly string[], withFreeSpace: (names: readonly string[]) => string): string =>
  `${names.length === 1 ? 'disk' : 'disks'} of ${withFreeSpace(names)}`;
