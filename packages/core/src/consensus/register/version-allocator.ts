import type { Ballot } from '../ballot.js';
import type { ConfigPhase, InheritedMembership } from '../membership/inherited-membership.js';
import { baseRoundOfPhase } from '../membership/reconfiguration-phase-numbering.js';
import type { RegisterState } from './state.js';

/**
 * Number of recent changes per proposer whose versions a register's state keeps, to detect that a retried change was already applied. A
 * proposer makes one change at a time, so it needs only one itself. The others serve callers that retry after an unknown outcome.
 */
export const RECENT_CHANGES_PER_PROPOSER = 4;

/** The reconfiguration phase (term) of a ballot and its proposers, which convert the ballot into a register version. */
export type PhaseInfo = Pick<InheritedMembership, 'termOf'> & { in(term: number): Pick<ConfigPhase, 'proposers'> | undefined };

/**
 * Number of earlier terms (reconfiguration phases) whose changes a register's state still lists, to detect retries. This covers all terms
 * of one reconfiguration.
 */
const RETAINED_PHASES = 2;

/**
 * Derives the version of a register change from its ballot, identically on every node, and finds out whether a retried change was applied.
 */
export class VersionAllocator {
  constructor(private readonly phaseInfo: PhaseInfo) {}

  /** Returns the version of a change proposed at `ballot`. It is higher than the version of any lower ballot. */
  versionAt(ballot: Ballot): number {
    const term = this.phaseInfo.termOf(ballot);
    const { proposers } = this.phaseInfo.in(term) as Pick<ConfigPhase, 'proposers'>;
    return baseRoundOfPhase(term) + (ballot.round - baseRoundOfPhase(term)) * proposers.length + proposers.indexOf(ballot.node);
  }

  /**
   * Returns the register state that holds `value` at `version`, with its list of recent changes updated. `version` must exceed all earlier
   * ones.
   */
  stateAfterChange({ applied }: RegisterState, value: Uint8Array | undefined, version: number): RegisterState {
    const own = this.#versionsBySameProposer(applied, version) ?? [];
    const oldest = own.length < RECENT_CHANGES_PER_PROPOSER ? undefined : own[0];
    const retained = applied.filter((other) => other !== oldest && !this.#isForgotten(other, version));
    return { version, value, applied: [...retained, version] };
  }

  /**
   * Checks whether a retried change was already applied, and if so returns the version of the attempt that succeeded. `attempts` are the
   * versions of one proposer's tries at the change, in ascending order; at most one succeeded. Returns 'unknown' if the state may no longer
   * list that version, because of too many later changes by that proposer or too many reconfigurations.
   */
  find({ version, applied }: RegisterState, attempts: readonly number[]): number | 'unknown' | undefined {
    const found = attempts.find((attempt) => applied.includes(attempt));
    if (found !== undefined) return found;
    const mayBeForgotten = (attempt: number): boolean => {
      const own = this.#versionsBySameProposer(applied, attempt);
      return (
        own === undefined ||
        this.#isForgotten(attempt, version) ||
        (own.length >= RECENT_CHANGES_PER_PROPOSER && (own[0] as number) > attempt)
      );
    };
    return attempts.some(mayBeForgotten) ? 'unknown' : undefined;
  }

  #isForgotten(old: number, version: number): boolean {
    return this.phaseInfo.termOf({ round: old }) + RETAINED_PHASES < this.phaseInfo.termOf({ round: version });
  }

  /**
   * Returns the versions in `applied` that were created by the same proposer in the same term (reconfiguration phase) as `version`.
   * Undefined if the proposers of that term are no longer known.
   */
  #versionsBySameProposer(applied: readonly number[], version: number): readonly number[] | undefined {
    const term = this.phaseInfo.termOf({ round: version });
    const count = this.phaseInfo.in(term)?.proposers.length;
    if (count === undefined) return undefined;
    const proposerIndexOf = (other: number): number => (other - baseRoundOfPhase(term)) % count;
    return applied.filter(
      (other) => this.phaseInfo.termOf({ round: other }) === term && proposerIndexOf(other) === proposerIndexOf(version),
    );
  }
}
