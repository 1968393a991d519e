import type { SplitStatus } from '@synod/core/internal';
import { formatList } from '../text/format.js';
import type { GroupView } from './cluster-view.js';

/** Returns true if the replicas of a group differ, and no automatic repair ends that. */
export const isSplit = ({ verdict }: GroupView): boolean => verdict.checks.agreement === false;

/** Returns true if a group refuses writes, because its replicas differ and one that is down is needed to decide. */
export const isBlockedByDispute = ({ reports }: GroupView): boolean =>
  [...reports.values()].some((report) => report['synod:dispute']?.state === 'blocked');

/** Returns the nodes that cannot save their state of a group, each with the reason. */
export const saveFailuresOf = ({ reports }: GroupView): ReadonlyMap<string, string> =>
  new Map([...reports].flatMap(([node, { saveFailure }]) => (typeof saveFailure === 'string' ? [[node, saveFailure] as const] : [])));

/** Returns the latest comparison without a majority that a node reports. */
export const splitOf = ({ reports }: GroupView): SplitStatus | undefined =>
  [...reports.values()].flatMap(({ split }) => split ?? []).sort((a, b) => b.at - a.at || a.missing.length - b.missing.length)[0];

/** Describes in full sentences which nodes agree, and the first difference. */
export const formatSplit = ({ at, states, copies, missing, difference }: SplitStatus): string =>
  [
    `At slot ${at}, there are ${states.length} states: ${states.map((nodes) => `one on ${formatList(nodes)}`).join('; ')}`,
    copies.length > 0 && `The state of ${formatList(copies)} may be a copy of another node's, and has no vote`,
    missing.length > 0 && `The state of ${formatList(missing)} is unknown`,
    difference,
  ]
    .flatMap((sentence) => (sentence ? `${sentence}.` : []))
    .join(' ');
