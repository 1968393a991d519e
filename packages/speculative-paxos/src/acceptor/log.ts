import type { StateMachine, StateMachineCodecs } from '@synod/core';
import {
  type ActorContext,
  assertionFailed,
  type CallOutcome,
  type Effects,
  ExecutionDigests,
  type FrozenLog,
  placeOfLog,
} from '@synod/core/consensus';
import { type Command, sizeOf, withCopiedPayloads } from '../command.js';
import type { SpeculativeEvent } from '../events.js';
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
import { Execution } from './execution.js';
import { type Hash, type History, hashesFrom } from './history.js';
import type { Report } from './pick.js';

/**
 * An acceptor's durable log, and the state that results from it. Every change is persisted, so the durability gate holds back replies until
 * it is on disk. Commands are executed at once, and rolled back if different ones are chosen.
 */
export class Log {
  readonly digests: ExecutionDigests;
  readonly #durableState: DurableState;
  readonly #execution: Execution;
  /** Length of the chosen prefix. */
  #chosen: number;
  #takenBack = 0;
  /** Bytes persisted since the last checkpoint. */
  #written = 0;
  /** A snapshot to be written once its log is chosen. */
  #toSave: FrozenLog | undefined;
  #saving = false;
  /** True while a snapshot from another acceptor is not durable yet. Until then nothing else may be persisted. */
  #installing = false;
  /** The length of the log whose state is in the newest checkpoint, durable or not. */
  #savedLength: number;
  /** In a graceful stop, the number of commands that must be chosen before the final snapshot is written. */
  #finalLength: number | undefined;

  constructor(
    private readonly context: Pick<ActorContext, 'recovered' | 'tracing' | 'gauges' | 'logger'>,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly options: SpeculativePaxosOptions,
    machine: StateMachine,
    codecs: StateMachineCodecs,
    private readonly isOneOfMany: boolean,
  ) {
    this.digests = new ExecutionDigests(context, effects, { changedReplay: options.changedReplay, comparesWrites: true });
    this.#execution = new Execution(machine, codecs, options.resultBytes, (slot, digest, describe) =>
      this.digests.executed(slot, this.history.hashAt(slot + 1) as Hash, digest, describe),
    );
    this.#durableState = recoverState(context.recovered, this.#execution);
    this.#chosen = this.history.first;
    this.#savedLength = this.#chosen;
  }

  get history(): History {
    return this.#durableState.history;
  }
  get place(): ViewState {
    return this.#durableState.place;
  }
  get admission(): DurableState['admission'] {
    return this.#durableState.admission;
  }
  get chosen(): number {
    return this.#chosen;
  }
  /** Number of commands that this incarnation has executed and then rolled back. */
  get takenBack(): number {
    return this.#takenBack;
  }
  /** True while a snapshot from another acceptor is being installed. The acceptor may do nothing else meanwhile. */
  get isInstalling(): boolean {
    return this.#installing;
  }

  /** True if the log contains an `UPGRADE`, chosen or not. */
  get isUpgraded(): boolean {
    return this.#execution.isUpgraded;
  }

  get isStopping(): boolean {
    return this.#finalLength !== undefined;
  }

  stop(): void {
    this.#finalLength ??= this.history.length;
    this.#saveSoon();
  }

  /** Stops waiting for pending commands, so that the final snapshot covers only the commands chosen so far. */
  stopWaiting(): void {
    this.#finalLength = Math.min(this.#finalLength ?? 0, this.#chosen);
    this.#saveSoon();
  }

  start(): void {
    this.context.gauges.saving = true;
    this.#execution.goOn(this.history);
  }

  outcomesOf(command: Pick<Command, 'life' | 'number'>): readonly CallOutcome[] | undefined {
    return this.#execution.outcomesOf(command);
  }

  answerTo(command: Command): readonly CallOutcome[] | undefined {
    return this.#execution.answerTo(command);
  }

  isStale(command: Command): boolean {
    return this.#execution.isStale(command);
  }

  /** Returns the report of the log from slot `first` on, for a candidate in a view change. */
  reportFrom(first: number): Report {
    const { history, place, chosen } = this;
    const { view: last, order, began } = place;
    return { last, order, began, chosen, before: history.hashAt(first) ?? 0, commands: history.from(first) };
  }

  /** Returns an `enter` message with the log from slot `first` on, for this leader's followers. */
  enterFrom(first: number): StartView {
    const { history, place } = this;
    const { view, order, began } = place;
    return { kind: 'enter', view, order, began, first, before: history.hashAt(first) as Hash, commands: history.from(first) };
  }

  promise(view: number): void {
    const { promised } = this.place;
    if (view < promised) assertionFailed('a promise never decreases', { promised, view });
    this.#durableState.place = { ...this.place, promised: view };
    this.#persist(promiseRecord(view));
  }

  append(command: Command): void {
    const own = withCopiedPayloads(command);
    this.history.push(own);
    this.#persist(appendRecord(own));
    this.#execution.goOn(this.history);
    this.#saveSoon();
  }

  /** True if replacing the log from slot `first` on with `commands` would keep every command that is known to be chosen. */
  keepsChosen(first: number, commands: readonly Command[]): boolean {
    const { history, chosen } = this;
    return first >= chosen || hashesFrom(history.hashAt(first) as Hash, commands)[chosen - first] === history.hashAt(chosen);
  }

  /** Replaces the log from slot `first` on with `commands`. A common prefix is kept, and only the rest is rolled back and executed. */
  replace(place: ViewState, first: number, commands: readonly Command[]): void {
    const { history } = this;
    const hashes = hashesFrom(history.hashAt(first) as Hash, commands);
    let same = 0;
    while (same < commands.length && history.hashAt(first + same + 1) === hashes[same + 1]) same++;
    const keep = first + same;
    if (keep < this.#chosen) assertionFailed('a chosen command is never rolled back', { chosen: this.#chosen, keep });
    const later = commands.slice(same).map(withCopiedPayloads);
    if (keep < history.length) {
      this.#takenBack += history.length - keep;
      if (this.context.tracing) this.#trace({ event: 'take back', from: keep, length: history.length, commands: history.from(keep) });
    }
    history.cut(keep);
    this.#durableState.place = place;
    this.#persist(replaceRecord({ place, keep, commands: later }));
    this.#toSave = undefined;
    this.#execution.back(keep, history);
    for (const command of later) history.push(command);
    this.#execution.goOn(history);
    this.#saveSoon();
  }

  /** Records that the first `length` commands are chosen. */
  learn(length: number): void {
    if (length <= this.#chosen) return;
    // A single acceptor does not trace this, because it learns that a command is chosen before the command is durable.
    if (this.context.tracing && this.isOneOfMany) {
      const hashes = Array.from({ length: length - this.#chosen }, (_, i) => this.history.hashAt(this.#chosen + i + 1) as Hash);
      const commands = this.history.from(this.#chosen).slice(0, hashes.length);
      this.#trace({ event: 'choose', from: this.#chosen, hashes, commands });
    }
    this.#chosen = length;
    this.#execution.chosen(length);
    this.#saveSoon();
    this.#forget();
  }

  /** Returns a snapshot of a chosen state, for another acceptor. */
  freeze(): FrozenLog {
    // In format 8 a pending snapshot shares dates and bytes with the value, and does not notice when an undo writes to them.
    if (this.isUpgraded) this.#toSave = undefined;
    return this.#execution.freezeChosen(this.#chosen, this.history);
  }

  /** Installs another acceptor's snapshot of a chosen log, unless as many commands are already chosen here. */
  installIfAhead(pieces: readonly Uint8Array[]): void {
    const { length, hash } = placeOfLog(pieces[0] as Uint8Array);
    if (length <= this.#chosen) return;
    // The local log already has this prefix, and may have votes beyond it, so only mark it as chosen.
    if (this.history.hashAt(length) === hash) return this.learn(length);
    // Only one checkpoint is written at a time. The snapshot will be sent again.
    if (this.#saving) return;
    this.#execution.restore(pieces);
    this.history.reset(length, hash);
    this.#chosen = length;
    if (this.context.tracing) this.#trace({ event: 'install', length, hash });
    this.#installing = true;
    this.#toSave = undefined;
    this.#save(this.freeze());
  }

  checkpointed(): void {
    this.#saving = false;
    this.#installing = false;
    this.digests.compact((slot) => slot < this.#savedLength);
    this.#forget();
    this.#saveSoon();
  }

  #persist(record: Uint8Array): void {
    this.#written += record.length;
    this.effects.persist(record);
  }

  #saveSoon(): void {
    if (this.#saving) return;
    if (this.#finalLength !== undefined) return this.#saveFinal(this.#finalLength);
    if (this.#toSave === undefined && this.#written >= this.options.logBytes) this.#toSave = this.#execution.freeze(this.history.hash);
    if (this.#toSave !== undefined && this.#toSave.length <= this.#chosen) this.#save(this.#toSave);
  }

  #saveFinal(length: number): void {
    if (this.#chosen < length) return;
    // Save only once: for a machine without `undo`, the available chosen snapshot may be older than `length`.
    this.#finalLength = 0;
    if (this.#savedLength < length) this.#save(this.freeze());
    else this.context.gauges.saving = false;
  }

  *#metered(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
    const { gauges } = this.context;
    for (const piece of pieces) {
      gauges.saveProgress = Number(gauges.saveProgress ?? 0) + piece.length;
      yield piece;
    }
  }

  #save(frozen: FrozenLog): void {
    this.#savedLength = frozen.length;
    this.#toSave = undefined;
    this.#saving = true;
    this.#written = this.history.from(frozen.length).reduce((bytes, command) => bytes + sizeOf(command), 0);
    this.effects.checkpoint(this.#metered(checkpointOf(this.#durableState, frozen)), { kind: 'checkpointed' });
  }

  #forget(): void {
    const needed = Math.min(this.#execution.first, this.#chosen, this.#toSave?.length ?? this.#chosen);
    this.history.forget(needed - this.options.tail);
  }

  #trace(event: SpeculativeEvent): void {
    this.effects.trace(event);
  }
}
