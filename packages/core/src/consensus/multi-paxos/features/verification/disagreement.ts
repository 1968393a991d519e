import { isMajority } from '../../health/majority.js';
import type { Standing } from '../../messages.js';
import type { ChecksumLog } from './checksum-log.js';
import type { PeerChecksums } from './peer-checksums.js';

type Peers = ReadonlyMap<string, Pick<PeerChecksums, 'report' | 'agreedEnd' | 'differsAt' | 'isLegacy'>>;

/** An older release counts as agreeing with everyone, so verified positions then prove nothing. The divergence detector decides instead. */
const hasLegacy = (peers: Peers): boolean => [...peers.values()].some(({ isLegacy }) => isLegacy);

/**
 * Returns the other learners that have verified a position at which this replica differs, and at least its `verifiedEnd`, if they are
 * at least `majoritySize`. (`RULES.md` §4.10, rule 4)
 */
export const verifiedMajority = (verifiedEnd: number, peers: Peers, majoritySize: number): readonly string[] | undefined => {
  if (hasLegacy(peers)) return undefined;
  const nodes = [...peers].flatMap(([node, { report, differsAt = Infinity }]) =>
    (report?.verifiedEnd ?? 0) >= Math.max(differsAt, verifiedEnd) ? [node] : [],
  );
  return nodes.length >= majoritySize ? nodes.sort() : undefined;
};

/**
 * Returns the other learners that have verified another checksum for one of the positions that this replica is about to verify, which end at
 * `agreedEnd`. (`RULES.md` §4.10, rule 8)
 */
export const overrulingPeers = (
  { history, verifiedEnd }: Pick<ChecksumLog, 'history' | 'verifiedEnd'>,
  agreedEnd: number,
  peers: Peers,
): readonly string[] => {
  // With an older release as a member, two learners can each have verified a position with another checksum. A tie overrules neither.
  let confirmedEnd = verifiedEnd;
  for (const { report } of peers.values())
    if (report?.verifiedChecksum !== undefined && history.at(report.verifiedEnd) === report.verifiedChecksum)
      confirmedEnd = Math.max(confirmedEnd, report.verifiedEnd);
  const nodes: string[] = [];
  for (const [node, { report }] of peers) {
    if (report?.verifiedChecksum === undefined || report.verifiedEnd <= confirmedEnd || report.verifiedEnd > agreedEnd) continue;
    if (history.at(report.verifiedEnd) !== undefined) nodes.push(node);
  }
  return nodes.length > 0 && !hasLegacy(peers) ? nodes.sort() : [];
};

/**
 * Returns true if the other learners may include a majority that has acknowledged writes above this replica's `verifiedEnd`. A learner is
 * ruled out once it has reported that it recorded nothing there, or the same as this replica. (`RULES.md` §4.10, rule 6)
 */
export const mayBeOutvoted = (verifiedEnd: number, peers: Peers): boolean => {
  const unknown = [...peers.values()].filter(
    ({ report, agreedEnd, isLegacy }) =>
      !isLegacy && (report === undefined || (report.recorded?.next ?? 0) > Math.max(agreedEnd, verifiedEnd)),
  );
  return isMajority(unknown.length, { learners: { length: peers.size + 1 } });
};

/** Returns true if every other learner has reported one of these standings. */
export const allReport = (peers: Peers, ...standings: readonly Standing[]): boolean =>
  [...peers.values()].every(({ report }) => report !== undefined && standings.includes(report.standing));

/**
 * Returns the learner with the highest verified position, or the first by name among equals. Once all are ranked, its state contains every
 * acknowledged write. (`RULES.md` §4.10, rule 5)
 */
export const tieBreakWinner = (self: string, verifiedEnd: number, peers: Peers): string => {
  let winner = { node: self, end: verifiedEnd };
  for (const [node, { report }] of peers) {
    const end = report?.verifiedEnd ?? 0;
    if (end > winner.end || (end === winner.end && node < winner.node)) winner = { node, end };
  }
  return winner.node;
};
