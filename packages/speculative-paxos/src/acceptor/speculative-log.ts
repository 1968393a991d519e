import type { StateMachine, StateMachineCodecs } from '@synod/core';
import { type ActorContext, assertionFailed, type CallOutcome, type Effects, type FrozenLog, LogExecutor } from '@synod/core/consensus';
import { ExecutionDigests, formatOfUpgrade, placeOfLog } from '@synod/core/internal';
import { type Command, withCopiedPayloads } from '../command.js';
import type { SpeculativeEvent } from '../events.js';
import type { AcceptorGauges } from '../gauges.js';
import type { SpeculativeMessage, StartView } from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import {
  appendRecord,
  checkpointOf,
  type DurableState,
  promiseRecord,
  recoverState,
  replaceRecord,
  type ViewState,
} from './acceptor-log.js';
import { type Hash, type HashChainedLog, hashesFrom } from './hash-chained-log.js';
import type { Report } from './log-merge.js';
import type { RollbackStrategy } from './rollback-strategy.js';
import { SnapshotRollback } from './snapshot-rollback.js';
import { UndoRollback } from './undo-rollback.js';

/**
 * An acceptor's durable log, and the state that results from it. Every change is persisted, and outgoing replies are held back until it is
 * on disk. Commands are executed at once, and rolled back if different ones are chosen.
 */
export class SpeculativeLog {
  readonly digests: ExecutionDigests;
  readonly #durableState: DurableState;
  readonly #executor: LogExecutor;
  readonly #rollback: RollbackStrategy;
  /** Number of commands at the start of the log that this acceptor knows to be chosen, and so will never roll back. */
  #chosen: number;
  #rolledBack = 0;
  #bytesSinceCheckpoint = 0;
  /** A snapshot of the state that is waiting to be written as a checkpoint, until all commands in it are chosen. */
  #pendingSnapshot: FrozenLog | undefined;
  #saving = false;
  /** True while a snapshot from another acceptor is not durable yet. Until then nothing else may be persisted. */
  #installing = false;
  /** Number of commands that the newest checkpoint covers, even if that checkpoint is still being written. */
  #savedLength: number;
  /** In a graceful stop, the number of commands that must be chosen before the final snapshot is written. */
  #finalLength: number | undefined;

  constructor(
    private readonly context: Pick<ActorContext, 'recovered' | 'tracing' | 'gauges' | 'logger'>,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly options: SpeculativePaxosOptions,
    machine: StateMachine,
    codecs: StateMachineCodecs,
    private readonly hasPeers: boolean,
  ) {
    this.digests = new ExecutionDigests(context, effects, { changedReplay: options.changedReplay, comparesWrites: true });
    this.#executor = new LogExecutor(machine, codecs, options.resultBytes, (slot, digest, describe) =>
      this.digests.verifyOrRecord(slot, this.history.hashAt(slot + 1) as Hash, digest, describe),
    );
    this.#rollback = machine.undo === undefined ? new SnapshotRollback(this.#executor) : new UndoRollback(this.#executor);
    this.#durableState = recoverState(context.recovered, this.#executor);
    this.#chosen = this.history.first;
    this.#savedLength = this.#chosen;
  }

  get history(): HashChainedLog {
    return this.#durableState.history;
  }
  get viewState(): ViewState {
    return this.#durableState.place;
  }
  get admission(): DurableState['admission'] {
    return this.#durableState.admission;
  }
  get chosen(): number {
    return this.#chosen;
  }
  /** Number of commands that this acceptor has executed speculatively and then rolled back since it last started. */
  get rolledBackCount(): number {
    return this.#rolledBack;
  }
  /** True while a snapshot from another acceptor is being installed. The acceptor may do nothing else meanwhile. */
  get isInstalling(): boolean {
    return this.#installing;
  }

  /** True if the log contains the `UPGRADE` command, which switches the state machine to data format 8. It need not be chosen yet. */
  get isUpgraded(): boolean {
    return this.#executor.isUpgraded;
  }

  /** The data format at the end of the log. */
  get format(): number {
    return this.#executor.format;
  }

  get isStopping(): boolean {
    return this.#finalLength !== undefined;
  }

  stop(): void {
    this.#finalLength ??= this.history.length;
    this.#saveIfDue();
  }

  /**
   * Cuts a graceful stop short: the final snapshot covers only the commands chosen so far, instead of waiting until all executed ones are
   * chosen.
   */
  stopWaiting(): void {
    this.#finalLength = Math.min(this.#finalLength ?? 0, this.#chosen);
    this.#saveIfDue();
  }

  start(): void {
    this.#gauges.saving = true;
    this.#executeRemaining();
  }

  outcomesOf(command: Pick<Command, 'incarnation' | 'number'>): readonly CallOutcome[] | undefined {
    return this.#executor.sessions.outcomesOf(command);
  }

  /** Returns the outcomes to send to the proposer of an executed command, or undefined if the proposer is not waiting for them. */
  outcomesToSend(command: Command): readonly CallOutcome[] | undefined {
    return command.type === 'upgrade' ? undefined : this.#executor.sessions.answerTo(command);
  }

  /** True if the command is a late duplicate that no proposer waits for. */
  isStale(command: Command): boolean {
    return command.type === 'upgrade' ? this.format >= formatOfUpgrade(command.payloads) : this.#executor.sessions.isStale(command);
  }

  /** Returns this acceptor's view and its commands from slot `first` on, to send to the candidate leader in a view change. */
  viewChangeReportFrom(first: number): Report {
    const { history, viewState, chosen } = this;
    const { view: last, order, began } = viewState;
    return { last, order, began, chosen, before: history.hashAt(first) ?? 0, commands: history.from(first) };
  }

  /** Builds the `StartView` message that brings another acceptor into this view or up to date, with this log from slot `first` on. */
  startViewMessageFrom(first: number): StartView {
    const { history, viewState } = this;
    const { view, order, began } = viewState;
    return { kind: 'enter', view, order, began, first, before: history.hashAt(first) as Hash, commands: history.from(first) };
  }

  promise(view: number): void {
    const { promised } = this.viewState;
    if (view < promised) assertionFailed('a promise never decreases', { promised, view });
    this.#durableState.place = { ...this.viewState, promised: view };
    this.#persist(promiseRecord(view));
  }

  append(command: Command): void {
    const copy = withCopiedPayloads(command);
    this.history.push(copy);
    this.#persist(appendRecord(copy));
    this.#executeRemaining();
    this.#saveIfDue();
  }

  /** True if replacing the log from slot `first` on with `commands` would keep every command that is known to be chosen. */
  keepsChosen(first: number, commands: readonly Command[]): boolean {
    const { history, chosen } = this;
    return first >= chosen || hashesFrom(history.hashAt(first) as Hash, commands)[chosen - first] === history.hashAt(chosen);
  }

  /** Replaces the log from slot `first` on with `commands`. A common prefix is kept, and only the rest is rolled back and executed. */
  replace(viewState: ViewState, first: number, commands: readonly Command[]): void {
    const { history } = this;
    const hashes = hashesFrom(history.hashAt(first) as Hash, commands);
    let commonLength = 0;
    while (commonLength < commands.length && history.hashAt(first + commonLength + 1) === hashes[commonLength + 1]) commonLength++;
    const keep = first + commonLength;
    if (keep < this.#chosen) assertionFailed('a chosen command is never rolled back', { chosen: this.#chosen, keep });
    const later = commands.slice(commonLength).map(withCopiedPayloads);
    if (keep < history.length) {
      this.#rolledBack += history.length - keep;
      if (this.context.tracing)
        this.effects.trace({
          event: 'take back',
          from: keep,
          length: history.length,
          commands: history.from(keep),
        } satisfies SpeculativeEvent);
    }
    history.truncateFrom(keep);
    this.#durableState.place = viewState;
    this.#persist(replaceRecord({ place: viewState, keep, commands: later }));
    this.#pendingSnapshot = undefined;
    if (keep < this.#executor.length) this.#rollback.rollBack(keep, history);
    for (const command of later) history.push(command);
    this.#executeRemaining();
    this.#saveIfDue();
  }

  /** Records that the first `length` commands are chosen. */
  markChosen(length: number): void {
    if (length <= this.#chosen) return;
    // Emit no `choose` trace event in a single-acceptor group, whose acceptor learns that a command is chosen before the command is
    // durable.
    if (this.context.tracing && this.hasPeers) {
      const hashes = Array.from({ length: length - this.#chosen }, (_, i) => this.history.hashAt(this.#chosen + i + 1) as Hash);
      const commands = this.history.from(this.#chosen).slice(0, hashes.length);
      this.effects.trace({ event: 'choose', from: this.#chosen, hashes, commands } satisfies SpeculativeEvent);
    }
    this.#chosen = length;
    this.#rollback.markChosen(length);
    this.#saveIfDue();
    this.#compact();
  }

  /** Returns a snapshot of the state that includes only chosen commands, to send to a lagging acceptor. */
  freeze(): FrozenLog {
    // Taking this snapshot may undo commands, so first discard the snapshot that waits to be written as a checkpoint. With write tracking
    // (data format 8), it shares dates and byte arrays with the live state, and an undo could overwrite them unnoticed.
    if (this.isUpgraded) this.#pendingSnapshot = undefined;
    const { length } = this.#executor;
    if (length > this.#chosen) return this.#rollback.freeze(this.#chosen, this.history);
    return this.#executor.freeze(this.history.hashAt(length) as Hash);
  }

  /** Installs another acceptor's snapshot of a chosen log, unless as many commands are already chosen here. */
  installIfAhead(pieces: readonly Uint8Array[]): void {
    const { length, hash } = placeOfLog(pieces[0] as Uint8Array);
    if (length <= this.#chosen) return;
    // The local log already contains the snapshot's commands, so only mark them as chosen. Installing the snapshot would discard any later
    // commands, which count as this acceptor's votes.
    if (this.history.hashAt(length) === hash) return this.markChosen(length);
    // Installing a received snapshot writes a checkpoint, and only one is written at a time. If one is in progress, drop the snapshot; the
    // peer will send it again.
    if (this.#saving) return;
    this.#rollback.clear();
    this.#executor.restore(pieces);
    this.history.reset(length, hash);
    this.#chosen = length;
    if (this.context.tracing) this.effects.trace({ event: 'install', length, hash } satisfies SpeculativeEvent);
    this.#installing = true;
    this.#pendingSnapshot = undefined;
    this.#save(this.freeze());
  }

  checkpointed(): void {
    this.#saving = false;
    this.#installing = false;
    this.digests.compact((slot) => slot < this.#savedLength);
    this.#compact();
    this.#saveIfDue();
  }

  /** Executes all remaining commands of the log. Throws `ExecutionError`. */
  #executeRemaining(): void {
    while (this.#executor.length < this.history.length) this.#rollback.executeNext(this.history);
  }

  #persist(record: Uint8Array): void {
    this.#bytesSinceCheckpoint += record.length;
    this.effects.persist(record);
  }

  #saveIfDue(): void {
    if (this.#saving) return;
    if (this.#finalLength !== undefined) return this.#saveFinal(this.#finalLength);
    if (this.#pendingSnapshot === undefined && this.#bytesSinceCheckpoint >= this.options.logBytes)
      this.#pendingSnapshot = this.#executor.freeze(this.history.hash);
    if (this.#pendingSnapshot !== undefined && this.#pendingSnapshot.length <= this.#chosen) this.#save(this.#pendingSnapshot);
  }

  #saveFinal(length: number): void {
    if (this.#chosen < length) return;
    // Make sure that a graceful stop writes its final snapshot only once. If the state machine has no `undo`, that snapshot may cover fewer
    // than `length` commands, which would otherwise trigger another write.
    this.#finalLength = 0;
    if (this.#savedLength < length) this.#save(this.freeze());
    else this.#gauges.saving = false;
  }

  *#trackSaveProgress(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
    const gauges = this.#gauges;
    for (const piece of pieces) {
      gauges.saveProgress = Number(gauges.saveProgress ?? 0) + piece.length;
      yield piece;
    }
  }

  #save(frozen: FrozenLog): void {
    this.#savedLength = frozen.length;
    this.#pendingSnapshot = undefined;
    this.#saving = true;
    this.#bytesSinceCheckpoint = this.history.bytesFrom(frozen.length);
    this.effects.checkpoint(this.#trackSaveProgress(checkpointOf(this.#durableState, frozen)), { kind: 'checkpointed' });
  }

  #compact(): void {
    const needed = Math.min(this.#rollback.first, this.#chosen, this.#pendingSnapshot?.length ?? this.#chosen);
    this.history.compact(needed - this.options.tail);
  }

  get #gauges(): AcceptorGauges {
    return this.context.gauges;
  }
}
