import type { Replica } from '../replica.js';

/** A replica may execute its next slot, write a snapshot, donate a copy of its state to a peer, and replace its state with a peer's. */
export type ReplicaAction = 'execute' | 'snapshot' | 'donate' | 'replace';

/** The conditions that the replica itself shows. The first four are the ways in which its health can be other than serving. */
type OwnCondition = 'blocked' | 'outdated' | 'distrusted' | 'wrong' | 'lostState' | 'stalled' | 'defective';

/** The conditions that only the replica's role knows. */
export type RoleCondition =
  | 'stopped'
  | 'finalSnapshotRequested'
  | 'dormant'
  | 'awaitingCopy'
  | 'awaitingConfirmation'
  | 'awaitingCrashRecord'
  | 'disputed'
  | 'aheadOfOwnVote'
  | 'verifyingReplay'
  | 'discardingDigests'
  | 'unsaved'
  | 'unsavable'
  | 'copyNotDurable';

export type ReplicaCondition = OwnCondition | RoleCondition;

/** A condition allows an action always, never, or only while one of the listed conditions holds too. */
type Permission = boolean | readonly ReplicaCondition[];

/** The permissions of a replica. An action is allowed if every condition that holds allows it. (`RULES.md` §13) */
export const PERMISSIONS: Readonly<Record<ReplicaCondition, Readonly<Record<ReplicaAction, Permission>>>> = {
  /** The node is stopping, and has begun or abandoned its final snapshot. */
  stopped: { execute: false, snapshot: true, donate: true, replace: false },
  /** The stopping node has requested its final snapshot, of a state that was not in dispute then. */
  finalSnapshotRequested: { execute: true, snapshot: true, donate: true, replace: true },
  /** The node is no member, and no longer follows the log. */
  dormant: { execute: false, snapshot: true, donate: true, replace: true },
  /** A defective state has paused, so that the copy which it receives is not older than itself. */
  awaitingCopy: { execute: false, snapshot: true, donate: true, replace: true },
  /** Too many executed slots are unconfirmed. */
  awaitingConfirmation: { execute: false, snapshot: true, donate: true, replace: true },

  /** The state is correct, but the next batch has thrown or is quarantined, and needs a verdict. */
  blocked: { execute: false, snapshot: true, donate: true, replace: true },
  /** The state is not known to be wrong, but the replica can continue only from a peer's. */
  outdated: { execute: false, snapshot: true, donate: true, replace: true },
  /** A majority contradicts the state, and the comparison is still open, or the replica has failed. */
  distrusted: { execute: false, snapshot: ['unsavable'], donate: false, replace: false },
  /** The state is damaged or outvoted. */
  wrong: { execute: false, snapshot: ['unsavable'], donate: false, replace: true },

  /** A record on disk would blame another batch for a crash. */
  awaitingCrashRecord: { execute: false, snapshot: true, donate: true, replace: true },
  /** The state on disk is lost. Its checkpoint may be the last copy of its slots, and is usable again if the files are put back. */
  lostState: { execute: true, snapshot: false, donate: true, replace: true },
  /** The state machine lacks a resource. Only an attempt to execute shows whether it still does. */
  stalled: { execute: true, snapshot: true, donate: false, replace: true },
  /** The state has a damaged record, at which a transfer would fail. */
  defective: { execute: true, snapshot: true, donate: false, replace: true },

  /** The state may still turn out to be wrong, so the previous snapshot must stay. */
  disputed: { execute: true, snapshot: ['unsavable', 'copyNotDurable', 'finalSnapshotRequested'], donate: true, replace: true },
  /** The state is in a round of confirmation in which this replica may not vote yet. */
  aheadOfOwnVote: { execute: true, snapshot: true, donate: false, replace: true },
  /** A replay has not passed the last stored digest, which may still reveal a divergence. */
  verifyingReplay: { execute: true, snapshot: ['stopped'], donate: true, replace: true },
  /** The disk still has digests that would not match a replay from a new snapshot. */
  discardingDigests: { execute: true, snapshot: false, donate: true, replace: true },

  /** The state is in dispute and not saved yet, and the operator has not allowed its loss. */
  unsaved: { execute: true, snapshot: true, donate: true, replace: false },
  /** An outvoted state exists only in memory, and cannot be saved. Only a snapshot lets it survive a restart. */
  unsavable: { execute: true, snapshot: true, donate: true, replace: true },
  /** The state came from a peer, and no local snapshot has it yet. */
  copyNotDurable: { execute: true, snapshot: true, donate: true, replace: true },
};

const restrictionsOf = (action: ReplicaAction) =>
  (Object.keys(PERMISSIONS) as ReplicaCondition[]).flatMap((condition) => {
    const permission = PERMISSIONS[condition][action];
    return permission === true ? [] : [{ condition, exceptions: permission || [] }];
  });

/** Returns the rows of each column that restrict its action, without the `impossible` conditions. */
const restrictionsWithout = (...impossible: ReplicaCondition[]) => {
  const of = (action: ReplicaAction) => restrictionsOf(action).filter(({ condition }) => !impossible.includes(condition));
  return { execute: of('execute'), snapshot: of('snapshot'), donate: of('donate'), replace: of('replace') };
};

const RESTRICTIONS = restrictionsWithout();
/** Every slot checks these. */
const RESTRICTIONS_WHILE_SERVING = restrictionsWithout('blocked', 'outdated', 'distrusted', 'wrong');

/** Evaluates `PERMISSIONS` for one replica. The conditions are tested in the order of the table, until one forbids the action. */
export class ReplicaPermissions {
  readonly #health: Replica['health'];
  readonly #tests: Readonly<Record<ReplicaCondition, () => boolean>>;

  constructor(
    replica: Pick<Replica, 'health' | 'next' | 'lostNext' | 'stallReason' | 'defect'>,
    ofRole: Readonly<Record<RoleCondition, () => boolean>>,
  ) {
    const { health } = replica;
    const own: Record<OwnCondition, () => boolean> = {
      blocked: () => !health.isServing && health.isTrusted && !health.needsSnapshot,
      outdated: () => health.isTrusted && health.needsSnapshot,
      distrusted: () => !health.isTrusted && !health.needsSnapshot,
      wrong: () => !health.isTrusted && health.needsSnapshot,
      lostState: () => replica.next < replica.lostNext,
      stalled: () => replica.stallReason !== undefined,
      defective: () => replica.defect !== undefined,
    };
    this.#tests = { ...ofRole, ...own };
    this.#health = health;
  }

  readonly holds = (condition: ReplicaCondition): boolean => this.#tests[condition]();

  /** Returns true if the action is allowed. A caller that prepares the action passes the condition that it deals with itself as `apartFrom`. */
  may(action: ReplicaAction, apartFrom?: ReplicaCondition): boolean {
    for (const { condition, exceptions } of (this.#health.isServing ? RESTRICTIONS_WHILE_SERVING : RESTRICTIONS)[action])
      if (condition !== apartFrom && this.#tests[condition]() && !exceptions.some(this.holds)) return false;
    return true;
  }
}
