import { bytesText, formatList } from '../text/format.js';
import type { NodeView } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';

/** A disk with fewer free bytes than this is reported as nearly full. Logs and snapshots need some headroom. */
const LOW_DISK_SPACE_BYTES = 1_000_000_000;

export const DO_NOT_DELETE_ADVICE = "Do not delete files in a node's data directory.";

const FREE_SPACE_ADVICE = `Free at least ${bytesText(LOW_DISK_SPACE_BYTES)}, or enlarge the disk. No restart is needed. ${DO_NOT_DELETE_ADVICE}`;

/** Reports disks that are nearly full, except those that already block new commands: the verdict reports these. */
export const lowDiskSpace: Check = ({ nodes, groups }) => {
  const blocking = groups.flatMap(({ reports }) => [...reports.values()].flatMap(({ fullDisks = [] }) => fullDisks));
  const low = nodes.filter(({ name, status }) => (status?.freeBytes ?? Infinity) < LOW_DISK_SPACE_BYTES && !blocking.includes(name));
  const nearlyFull = low.filter(({ status }) => status?.freeBytes !== 0).map(({ name }) => name);
  return [
    ...low.filter(({ status }) => status?.freeBytes === 0).map(({ name }) => diskFullFinding(name)),
    ...(nearlyFull.length === 0 ? [] : [lowSpaceFinding(nearlyFull, nodes)]),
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

const lowSpaceFinding = (names: readonly string[], nodes: readonly NodeView[]): Finding => ({
  code: 'LITTLE_ROOM',
  weight: 'may soon',
  text: `Free space is low on the ${disksText(names, nodes)}. Once too few nodes have free space, new commands are refused.`,
  advice: FREE_SPACE_ADVICE,
  short: 'disk nearly full',
  nodes: names,
});

/** Formats the disks of the named nodes with their free space, such as "disks of a (5.0 MB left) and b". */
export const disksText = (names: readonly string[], nodes: readonly NodeView[]): string => {
  const withFreeSpace = names.map((name) => {
    const bytes = nodes.find((node) => node.name === name)?.status?.freeBytes;
    return bytes === undefined ? name : `${name} (${bytesText(bytes)} left)`;
  });
  return `${names.length === 1 ? 'disk' : 'disks'} of ${formatList(withFreeSpace)}`;
};
