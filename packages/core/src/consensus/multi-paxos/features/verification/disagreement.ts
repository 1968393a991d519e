import type { ChecksumReport } from '../../messages.js';
import type { PeerChecksums } from './peer-checksums.js';

/** Repair this replica from one of the `donors`, `wait` for more reports, or `waive` verification because no state is known to be right. */
export type Resolution = { readonly donors: readonly string[] } | 'wait' | 'waive';

/**
 * Decides what an outnumbered learner does, given its `own` report and the other learners by node. It is repaired only from a state that
 * contains every acknowledged write. (`RULES.md` §4.10, rules 4, 5 and 7)
 */
export const resolveDisagreement = (
  own: ChecksumReport,
  peers: ReadonlyMap<string, Pick<PeerChecksums, 'report' | 'differsAt' | 'isLegacy'>>,
): Resolution => {
  const reports = [own];
  const verified: string[] = [];
  for (const [node, { report, differsAt, isLegacy }] of peers) {
    // An older release counts as agreeing with everyone, so verified positions prove nothing. The divergence detector decides instead.
    if (isLegacy) return 'wait';
    if (report === undefined) continue;
    reports.push(report);
    if (differsAt !== undefined && report.verifiedEnd >= differsAt) verified.push(node);
  }
  if (verified.length > (peers.size + 1) / 2) return { donors: verified };
  if (reports.length <= peers.size || reports.some(({ standing }) => standing === 'verifiable')) return 'wait';

  const furthest = Math.max(...reports.map(({ inheritedEnd }) => inheritedEnd));
  const isOutdated = reports.some(({ verifiedEnd, standing }) => verifiedEnd > furthest || standing === 'waived');
  if (isOutdated || reports.every(({ inheritedEnd }) => inheritedEnd === furthest)) return 'waive';
  if (own.inheritedEnd === furthest) return 'wait';
  return { donors: [...peers].flatMap(([node, { report }]) => (report?.inheritedEnd === furthest ? [node] : [])) };
};
