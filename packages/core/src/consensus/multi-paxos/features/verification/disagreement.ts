import type { Standing } from '../../messages.js';
import type { PeerChecksums } from './peer-checksums.js';

type Peers = ReadonlyMap<string, Pick<PeerChecksums, 'report' | 'agreedEnd' | 'differsAt' | 'isLegacy'>>;

/**
 * Returns the other learners if they are a majority that has verified a position at which this replica differs. (`RULES.md` §4.10, rule 4)
 */
export const verifiedMajority = (peers: Peers): readonly string[] | undefined => {
  // An older release counts as agreeing with everyone, so verified positions prove nothing. The divergence detector decides instead.
  if ([...peers.values()].some(({ isLegacy }) => isLegacy)) return undefined;
  const nodes = [...peers].flatMap(([node, { report, differsAt = Infinity }]) => ((report?.verifiedEnd ?? 0) >= differsAt ? [node] : []));
  return nodes.length > (peers.size + 1) / 2 ? nodes.sort() : undefined;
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
  return unknown.length > (peers.size + 1) / 2;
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
