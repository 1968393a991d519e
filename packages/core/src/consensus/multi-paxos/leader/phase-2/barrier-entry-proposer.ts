import { hasDrafts } from '../../../../replication/format-rules.js';
import type { InitialVersion } from '../../../../replication/initial-snapshot.js';
import { drawSecret } from '../../../../replication/legacy/group-secret.js';
import { barrierEntry, type Entry, EntryType, OLDEST_LIVE_FORMAT } from '../../../../replication/log/entry.js';
import {
  type InitialSnapshot,
  initialPartOf,
  initialStateEntries,
  withDeclaration,
} from '../../../../replication/log/initial-state-assembler.js';
import { ballotName } from '../../../ballot.js';
import type { LearnerState } from '../../messages.js';
import { MESSAGE_CHUNK_BYTES } from '../../shared/message-size-limits.js';
import type { NodeInfoPoller } from '../peers/node-info-poller.js';
import { InitialFormatNegotiation } from '../versions/initial-format-negotiation.js';
import type { VersionTracker } from '../versions/version-tracker.js';
import type { Backlog } from './backlog.js';
import type { Phase2Context } from './phase-2-context.js';
import type { Phase2 } from './proposals.js';

/**
 * A new leader's first own entry (etcd's empty entry), placed after everything that earlier leaders may have chosen. Once it is chosen, the
 * leader knows all earlier decisions and may serve reads. It also sets the log's format for the slots that follow, and so switches a
 * legacy log. (`RULES.md` §16)
 */
export class BarrierEntryProposer {
  /** The number of barriers that this leader has proposed. */
  count = 0;
  /** The slot of this leader's first own entry (the barrier); `Infinity` until one is assigned. */
  #slot = Number.POSITIVE_INFINITY;
  #format: number;
  /** The version of the application's state machine that this leader has activated through the log; 1 if it has activated none. */
  #version = 1;
  /**
   * Negotiates the format of a new, empty log with the other nodes. While it is set, this leader proposes nothing, not even its first
   * entry.
   */
  #firstFormat: InitialFormatNegotiation | undefined;
  /** The slot after this leader's last part of the initial state; 0 if it has proposed none. */
  #initialStateEnd = 0;
  readonly #foundOnlyInitialState: boolean;
  /** True while this leader's first entry waits until the recovered parts of the initial state are chosen. */
  #isDeferred = false;
  /** The slot after the last barrier with a learner's fields; 0 if there is none. */
  #fieldsEnd = 0;

  /** `found` are the entries that phase 1 has found. */
  constructor(
    private readonly leader: Phase2Context,
    private readonly phase2: Phase2,
    private readonly nodeInfo: NodeInfoPoller,
    private readonly backlog: Backlog,
    learner: LearnerState,
    found: readonly Entry[],
    private readonly initialState: (format: number, start?: InitialVersion) => InitialSnapshot | undefined = () => undefined,
    private readonly newFields: () => Uint8Array | undefined = () => undefined,
  ) {
    // A newer format is adopted only once its barrier is executed, or this leader could revive a switch that a deposed leader abandoned.
    this.#format = Math.max(OLDEST_LIVE_FORMAT, learner.format);
    this.#foundOnlyInitialState = found.length > 0 && found.every((entry) => initialPartOf(entry) !== undefined);
  }

  /**
   * Proposes the entries that phase 1 recovered, which end before slot `end`, and then this leader's first own entry (the barrier) in that
   * slot. In an empty log, the barrier may first wait for a format to be negotiated, and in a new log for its initial state.
   */
  proposeAfter(recovered: readonly Entry[], end: number): void {
    const { context, options } = this.leader;
    this.#slot = end;
    if (this.#foundOnlyInitialState && recovered.length === end) {
      // Propose only parts until they are chosen, even in the gaps. A later leader that found a no-op or a plain barrier alone would continue
      // a log without an initial state. A repeated part has no effect.
      const part = recovered.find(({ type }) => type === EntryType.Barrier) as Entry;
      this.#isDeferred = true;
      return this.phase2.propose(recovered.map((entry) => (entry.type === EntryType.Barrier ? entry : part)));
    }
    // Negotiate the format only for an empty log. Any existing entry, even in a log without commands, was written by a release that nodes
    // may be downgraded to.
    if (end === 0) this.#firstFormat = new InitialFormatNegotiation(context, this.nodeInfo, options);
    this.phase2.propose(this.isWaiting ? recovered : [...recovered, this.#entry()]);
  }

  get slot(): number {
    return this.#slot;
  }

  /**
   * True while the format of a new log is being negotiated, or its initial state is not chosen yet. Nothing else may be proposed until
   * then, or a later leader could find that entry without the initial state.
   */
  get isWaiting(): boolean {
    return this.#firstFormat !== undefined || this.#isDeferred || this.phase2.commit < this.#initialStateEnd;
  }

  /** True once this leader's first own entry (the barrier) is chosen, so that everything an earlier leader may have chosen is known. */
  get isChosen(): boolean {
    return this.phase2.commit > this.#slot;
  }

  /** The format of the entries that this leader proposes. */
  get format(): number {
    return this.#format;
  }

  /** The ballot that new entries are marked with as the one that first proposed them (`Entry.firstBallot`). */
  get firstBallot(): string {
    return ballotName(this.leader.ballot);
  }

  /** Proposes an entry that names `format`. The log must already have that format, or all nodes must support it. */
  switchFormatTo(format: number): void {
    if (format <= this.#format) return;
    this.#format = format;
    this.#propose();
  }

  /** Activates a state machine version that all learners support, by proposing another barrier entry that names it. `draft` holds the migration. */
  activateVersion(version: number, draft?: Uint8Array): void {
    if (version <= this.#version && draft === undefined) return;
    this.#version = version;
    // New fields would change the state from which the migration was computed.
    this.#propose([draft === undefined ? this.#entry() : { ...this.#entry(this.newFields() && new Uint8Array(0)), draft }]);
  }

  /**
   * Starts a new log with the newest format that all acceptors and learners support, and the newest state machine version that all learners
   * support. If an earlier leader has started it, proposes this leader's first entry once the recovered parts are chosen.
   */
  chooseFormat({ common, allAgree }: Pick<VersionTracker, 'common' | 'allAgree'>): void {
    if (this.#isDeferred && this.phase2.commit >= this.#slot) return this.#propose();
    const { placement } = this.leader;
    const format = this.#firstFormat?.choose(placement.acceptors, placement.learners, allAgree);
    if (format === undefined) return;
    this.#format = format;
    this.#version = common;
    if (!this.proposeInitialState()) this.#propose();
  }

  /**
   * Proposes barriers that record this node's initial state, at most once. Returns false if it proposes nothing. The local state machine
   * must not have executed a command.
   */
  proposeInitialState(): boolean {
    if (this.#initialStateEnd > 0) return false;
    const { ballot, options, context } = this.leader;
    const at = { index: this.phase2.next, time: this.leader.stamp() };
    const migrates = this.#version > 1 && hasDrafts(this.#format);
    const initial = this.initialState(
      this.#format,
      migrates ? { version: this.#version, at, declaration: { secret: drawSecret(context.random), fields: new Uint8Array(0) } } : undefined,
    );
    if (initial === undefined) return false;
    const barrier = barrierEntry(at.time, ballotName(ballot), this.#format, this.#version);
    const entries = initialStateEntries(barrier, initial, Math.min(MESSAGE_CHUNK_BYTES, options.commandBytes + options.batchBytes));
    this.#initialStateEnd = this.phase2.next + entries.length;
    // The initial state has its fields already. Its parts may be chosen in any order, so each needs a secret.
    const hasSecret = this.newFields() !== undefined;
    this.#propose(hasSecret ? entries.map((entry) => this.#withDeclaration(entry, new Uint8Array(0))) : entries);
    return true;
  }

  /** Proposes the fields that a learner's program has added to `initial`. The learner repeats its request until it has executed them. */
  proposeFields(fields: Uint8Array): void {
    const isPending = !this.isChosen || this.isWaiting || this.phase2.commit < this.#fieldsEnd;
    if (isPending || fields.length > this.leader.options.commandBytes) return;
    this.#fieldsEnd = this.phase2.next + 1;
    this.#propose([this.#entry(fields)]);
  }

  #propose(entries: readonly Entry[] = [this.#entry()]): void {
    this.#firstFormat = undefined;
    this.#isDeferred = false;
    this.count++;
    this.phase2.propose(entries);
    this.backlog.scheduleFlush();
  }

  #entry(fields = this.newFields()): Entry {
    const version = this.#version > 1 || fields !== undefined ? this.#version : undefined;
    const barrier = barrierEntry(this.leader.stamp(), ballotName(this.leader.ballot), this.#format, version);
    return fields === undefined ? barrier : this.#withDeclaration(barrier, fields);
  }

  #withDeclaration(barrier: Entry, fields: Uint8Array): Entry {
    return withDeclaration(barrier, { secret: drawSecret(this.leader.context.random), fields });
  }
}
