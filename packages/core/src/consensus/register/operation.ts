import { sameBytes } from '../../encoding/byte-reader-writer.js';
import { messageOf } from '../../errors.js';
import type { Codec } from '../../replication/codec.js';
import type { RegisterState } from './state.js';
import type { VersionAllocator } from './version-allocator.js';

/** The value that a change returns to leave the state as it is. The state is written back unchanged before the caller is notified. */
export class Rejected {
  constructor(readonly reason: string) {}
}

/** Return `reject(reason)` from a register's change function to leave the value as it is and fail the call with that reason. */
export const reject = (reason: string): Rejected => new Rejected(reason);

/** The value that a change returns if it has nothing to change. The state stays as it is, regardless of how it was encoded. */
export const UNCHANGED = Symbol('unchanged');

/** The functions of an operation on a register. They must be pure, since they may run several times. */
export interface OperationFunctions {
  /**
   * Returns the new value, or undefined to empty the register. `UNCHANGED`, or a value that encodes to the same bytes as the old one,
   * counts as no change.
   */
  change(value: unknown, version: number): unknown;
  /** Returns the caller's result, computed from the value after the change. */
  query(value: unknown, version: number): unknown;
}

export type Outcome =
  | { readonly status: 'done'; readonly value: unknown }
  /** The operation changed nothing, and never will. */
  | { readonly status: 'rejected'; readonly reason: string };

/** The result of applying an operation to a register: the state to propose, and what to report to the caller once that state is chosen. */
export interface Decision {
  readonly state: RegisterState;
  readonly outcome: Outcome;
}

/**
 * One change to one register, across all its attempts. The change is applied at most once, regardless of the fate of earlier attempts. If
 * the state found in phase 1 already contains the change, the attempt proposes that state unchanged; otherwise it applies the change.
 * (`RULES.md` §3, S3.2)
 */
export class Operation {
  /** The outcome of each attempt, keyed by the version that it created, in ascending order. */
  readonly #attempts = new Map<number, Outcome>();
  /**
   * The proposer's count of garbage-collected keys (`ProposerFencingCounter`) when this operation was first proposed. If the count has
   * risen since, a deletion may have erased the evidence of whether this change was applied.
   */
  age: number | undefined;

  constructor(
    private readonly operationFunctions: OperationFunctions,
    private readonly codec: Codec<unknown>,
  ) {}

  /** True once any attempt of this operation has proposed a changed state to the acceptors, so that the operation may have taken effect. */
  get proposed(): boolean {
    return this.#attempts.size > 0;
  }

  /**
   * Decides which state to propose after phase 1 found `found`. `version` is the version for a new state, above that of all earlier
   * attempts. Returns undefined if it cannot be determined whether the change was already applied.
   */
  stateToPropose(found: RegisterState, version: number, versionAllocator: VersionAllocator): Decision | undefined {
    const appliedVersion = versionAllocator.find(found, [...this.#attempts.keys()]);
    if (appliedVersion === 'unknown') return undefined;
    if (appliedVersion !== undefined) return { state: found, outcome: this.#attempts.get(appliedVersion) as Outcome };
    try {
      return this.#applyChange(found, version, versionAllocator);
    } catch (error) {
      return { state: found, outcome: { status: 'rejected', reason: messageOf(error) } };
    }
  }

  #applyChange(found: RegisterState, version: number, versionAllocator: VersionAllocator): Decision {
    const result = this.operationFunctions.change(this.#valueOf(found), found.version);
    if (result instanceof Rejected) return { state: found, outcome: { status: 'rejected', reason: result.reason } };
    const value = result === UNCHANGED ? found.value : result === undefined ? undefined : this.codec.encode(result).slice();
    const unchanged = this.#isSame(value, found);
    const state = unchanged ? found : versionAllocator.stateAfterChange(found, value, version);
    const outcome = { status: 'done', value: this.operationFunctions.query(this.#valueOf(state), state.version) } as const;
    if (!unchanged) this.#attempts.set(version, outcome);
    return { state, outcome };
  }

  #isSame(value: Uint8Array | undefined, found: RegisterState): boolean {
    if (value === undefined || found.value === undefined) return value === found.value;
    // Equal values can have different bytes, for example with object keys in another order, so also compare with the stored value
    // re-encoded.
    return sameBytes(value, found.value) || sameBytes(value, this.codec.encode(this.#valueOf(found)));
  }

  /** Decodes a fresh copy of the value, so that a change cannot mutate shared state. */
  #valueOf({ value }: RegisterState): unknown {
    return value === undefined ? undefined : this.codec.decode(value.slice());
  }
}
