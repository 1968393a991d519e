import { type ClusterView, isHanging, isUp, isWarmingUp } from '../cluster/cluster-view.js';
import { bytesText, formatList, groupsText, sentence, withCommands } from '../format.js';
import { findDuplicates } from './duplicate-nodes.js';
import { type Check, type Finding, groupByValue } from './finding.js';
import { acceptsConnections, peersUnableToReach } from './reachability.js';
import { haveSeveralTransports } from './transports.js';
import { awaitsBootstrap, type UnavailableReason, unavailableReason } from './unavailable-reason.js';

/** Reports groups that cannot decide because they have no leader. */
export const withoutLeader: Check = (view) => {
  const blocked = new Map<string, { readonly why: UnavailableReason; readonly groups: readonly string[] }>();
  for (const group of view.groups) {
    const why = unavailableReason(group);
    if (why !== undefined) blocked.set(why.text, { why, groups: [...(blocked.get(why.text)?.groups ?? []), group.name] });
  }
  const away = view.nodes.filter((node) => !isUp(node)).map(({ name }) => name);
  const beginning = view.nodes.filter(isWarmingUp).map(({ name }) => name);
  return [...blocked.values()].map(({ why, groups }) => ({
    code: 'NO_LEADER',
    weight: 'nothing commits',
    text: `Nothing can be decided in ${groupsText(groups)}. ${sentence(withCommands(why.text))}`,
    advice:
      why.code === 'VOTERS_LOST_DATA'
        ? 'Restore the previous data of these nodes. If it is permanently lost, the cluster has lost its majority: see "synod recover".'
        : haveSeveralTransports(view.nodes)
          ? 'See below: the nodes use different transports.'
          : away.length > 0 && awaitsBootstrap(view)
            ? `${bringBack(view, away)}. No data is lost: nothing has been written yet.`
            : away.length > 0
              ? `${bringBack(view, away)}: the group resumes once a majority of the voting nodes is connected. If their disks are permanently lost, see "synod recover".`
              : beginning.length > 0
                ? `Wait: ${formatList(beginning)} ${beginning.length === 1 ? 'is' : 'are'} starting.`
                : 'Fix the cause above; the group resumes once a majority of the voting nodes is connected.',
    short: '',
    nodes: away,
    groups,
  }));
};

/** Returns advice on how to bring unreachable nodes back. */
const bringBack = ({ nodes, silent }: ClusterView, away: readonly string[]): string => {
  const still = nodes.filter(({ name, hangs }) => hangs && away.includes(name)).map(({ name }) => name);
  const answered = nodes
    .filter(({ name, missedBy: peersUnableToReach }) => away.includes(name) && acceptsConnections(peersUnableToReach))
    .map(({ name }) => name);
  if (answered.length > 0) return `See below why ${formatList(answered)} cannot be reached, although the address accepts connections`;
  if (still.length > 0) return `Resume ${formatList(still)}, which ${still.length === 1 ? 'is' : 'are'} hung`;
  return `Start ${silent.some(isHanging) ? `those of ${formatList(away)} that are not running` : formatList(away)}, or repair the network between the nodes`;
};

/**
 * Reports nodes that cannot serve their callers in a group that has a leader. Skips nodes that other checks cover: those that are starting,
 * duplicated or unreachable by all peers.
 */
export const cutOffFromLeader: Check = ({ nodes, groups }) => {
  const isExplained = (name: string): boolean =>
    findDuplicates(nodes).some((copy) => copy.name === name) ||
    nodes.some(
      (node) => node.name === name && (isWarmingUp(node) || (node.heardBy.length === 0 && peersUnableToReach(node, nodes).length > 0)),
    );
  const stuck = groups
    .filter(({ leader }) => leader !== undefined)
    .flatMap(({ name, told }) =>
      [...told].flatMap(([node, { obstacle }]): [string, string][] =>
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
    groups.flatMap(({ name, told }) =>
      [...told.values()].flatMap(({ fullDisks = [] }): [string, string][] =>
        (fullDisks as readonly string[]).length === 0 ? [] : [[name, (fullDisks as readonly string[]).join(' ')]],
      ),
    ),
  );
  const full = new Set([...refusing.keys()].flatMap((names) => names.split(' ')));
  const left = new Map(nodes.flatMap(({ name, status }) => (status?.freeBytes === undefined ? [] : [[name, status.freeBytes] as const])));
  const withRoom = (names: readonly string[]): string =>
    formatList(names.map((name) => (left.has(name) ? `${name} (${bytesText(left.get(name) as number)} left)` : name)));
  const short = [...left].filter(([name, bytes]) => bytes < LOW_DISK_SPACE_BYTES && !full.has(name));
  const nearlyFull = short.filter(([, bytes]) => bytes > 0).map(([name]) => name);
  return [
    ...[...refusing].map(([names, inGroups]): Finding => {
      const list = names.split(' ');
      return {
        code: 'DISKS_FULL',
        weight: 'nothing commits',
        text: `New commands are refused in ${groupsText([...new Set(inGroups)])}, but reads still work: the ${disksOf(list, withRoom)} ${list.length === 1 ? 'is' : 'are'} nearly full.`,
        advice: `Free some space or enlarge the disks; new commands are then accepted again, without a restart. ${DO_NOT_DELETE_ADVICE}`,
        short: 'disk full',
        nodes: list,
        groups: [...new Set(inGroups)],
      };
    }),
    ...short.filter(([, bytes]) => bytes === 0).map(([name]) => noRoom(name)),
    ...(nearlyFull.length === 0 ? [] : [littleRoom(nearlyFull, withRoom)]),
  ];
};

/**
 * Returns the finding for a node without free space. The free space in a status excludes the reserve for the log and the next snapshot, so
 * the node can still write for a while.
 */
const noRoom = (name: string): Finding => ({
  code: 'LITTLE_ROOM',
  weight: 'may soon',
  text: `The disk of ${name} is full. Once the space reserved for its log is used up, ${name} stops voting, as if it were down.`,
  advice: FREE_SPACE_ADVICE,
  short: 'disk full',
  nodes: [name],
});

const littleRoom = (names: readonly string[], withRoom: (names: readonly string[]) => string): Finding => ({
  code: 'LITTLE_ROOM',
  weight: 'may soon',
  text: `Free space is low on the ${disksOf(names, withRoom)}. Once too few nodes have free space, new commands are refused.`,
  advice: FREE_SPACE_ADVICE,
  short: 'disk nearly full',
  nodes: names,
});

const disksOf = (names: readonly string[], withRoom: (names: readonly string[]) => string): string =>
  `${names.length === 1 ? 'disk' : 'disks'} of ${withRoom(names)}`;
