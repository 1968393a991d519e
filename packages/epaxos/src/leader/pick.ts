import { OWNERS_BALLOT } from '../ballots.js';
import { type Command, NO_OP } from '../command.js';
import { emptyPrefixes, ownerOf, type Prefixes, union } from '../instances.js';
import type { Promised } from '../messages.js';

/** One acceptor's last vote, as reported in its promise. */
export type Report = Pick<Promised, 'voted' | 'status' | 'command' | 'dependencies' | 'unchanged'>;

/** The value that a recovering leader proposes for an instance, and whether it must first collect dependencies in a pre-accept phase. */
export interface Choice {
  /** The rule that applied: the command was accepted, may have been committed on the fast path, was only pre-accepted, or is unknown. */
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
  // (b) An accepted value may already be chosen.
  const accepted = newest.find(({ status }) => status === 'accepted');
  if (accepted !== undefined) return { rule: 'accepted', phase: 'accept', command: accepted.command, dependencies: accepted.dependencies };
  const first = newest.find(({ status }) => status === 'pre-accepted');
  // (e) No acceptor in the quorum has seen a command.
  if (first === undefined) return { rule: 'nothing', phase: 'accept', command: NO_OP, dependencies: emptyPrefixes(members) };
  // (c) The owner may have committed the command on the fast path, unless it is in the quorum: it would have reported that decision.
  const unchanged = newest.filter((one) => one.unchanged);
  const [same] = unchanged;
  if (highest === OWNERS_BALLOT && !reports.has(ownerOf(instance, members)) && same !== undefined && unchanged.length >= reports.size - 1)
    return { rule: 'fast', phase: 'accept', command: same.command, dependencies: same.dependencies };
  // (d) The command cannot have been chosen yet, and its dependencies may be incomplete.
  return { rule: 'begun', phase: 'pre-accept', command: first.command, dependencies: newest.map((one) => one.dependencies).reduce(union) };
};
