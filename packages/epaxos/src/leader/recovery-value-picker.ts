import { OWNERS_BALLOT } from '../ballots.js';
import { type Command, NO_OP } from '../command.js';
import { emptyPrefixes, ownerOf, type Prefixes, union } from '../instance-numbering.js';
import type { Promised } from '../messages.js';

/** One acceptor's last vote, as reported in its promise. */
export type Report = Pick<Promised, 'voted' | 'status' | 'command' | 'dependencies' | 'unchanged'>;

/** The value that a recovering leader proposes for an instance, and whether it must first collect dependencies in a pre-accept phase. */
export interface Choice {
  /**
   * The recovery rule that determined the value: the command was accepted (`accepted`), may have been committed on the fast path (`fast`),
   * was only pre-accepted (`begun`), or is unknown (`nothing`).
   */
  readonly rule: 'accepted' | 'fast' | 'begun' | 'nothing';
  readonly phase: 'pre-accept' | 'accept';
  readonly command: Command;
  readonly dependencies: Prefixes;
}

/**
 * Picks the value to propose in a recovery, from the promises of a majority in which no acceptor knows a decision. `reports` is keyed by
 * member index. (`recover` in the specification)
 */
export const pick = (instance: number, reports: ReadonlyMap<number, Report>, members: number): Choice => {
  const all = [...reports.values()];
  const highest = Math.max(...all.map(({ voted }) => voted));
  const newest = all.filter(({ voted }) => voted === highest);
  // A value from the accept phase may already be chosen, so keep it.
  const accepted = newest.find(({ status }) => status === 'accepted');
  if (accepted !== undefined) return { rule: 'accepted', phase: 'accept', command: accepted.command, dependencies: accepted.dependencies };
  const first = newest.find(({ status }) => status === 'pre-accepted');
  // If no acceptor in the quorum has seen a command, propose a no-op.
  if (first === undefined) return { rule: 'nothing', phase: 'accept', command: NO_OP, dependencies: emptyPrefixes(members) };
  // The instance's owner may have committed the command on the fast path. That is ruled out if the owner is in the quorum, because it would
  // have reported the decision.
  const unchanged = newest.filter((one) => one.unchanged);
  const [fastVote] = unchanged;
  if (
    highest === OWNERS_BALLOT &&
    !reports.has(ownerOf(instance, members)) &&
    fastVote !== undefined &&
    unchanged.length >= reports.size - 1
  )
    return { rule: 'fast', phase: 'accept', command: fastVote.command, dependencies: fastVote.dependencies };
  // The command was only pre-accepted and cannot have been committed. Its dependencies may be incomplete, so rerun the pre-accept phase.
  return { rule: 'begun', phase: 'pre-accept', command: first.command, dependencies: newest.map((one) => one.dependencies).reduce(union) };
};
