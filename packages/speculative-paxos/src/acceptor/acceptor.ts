import type { StateMachine, StateMachineCodecs } from '@synod/core';
import {
  type ActorContext,
  type Address,
  type Admitting,
  type Effects,
  isReplicatedValue,
  type NextStatePart,
  type StatePart,
  type SupportedFormat,
  tracesAt,
  UpgradingAdmission,
} from '@synod/core/consensus';
import { type Command, sizeOf, UPGRADE } from '../command.js';
import type {
  AcceptorMessage,
  CatchUpRequest,
  CatchUpResponse,
  Deliver,
  OrderedCommand,
  Outdated,
  Probe,
  Request,
  SpeculativeMessage,
  StartView,
  StartViewChange,
  Sync,
  SyncReply,
  ViewChangeReply,
} from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import { leaderOf, othersOf, type Placement } from '../placement.js';
import type { ViewState } from './acceptor-log.js';
import { CatchUp } from './catch-up.js';
import { updateGauges, updateSilenceGauge } from './gauges.js';
import { type Hash, hashesFrom } from './history.js';
import { Log } from './log.js';
import { ProgressTracker } from './progress-tracker.js';
import { ReplySender } from './reply-sender.js';
import { ViewChange, type ViewStart } from './view-change.js';

/**
 * The replica of Speculative Paxos. It executes commands speculatively in the order in which the network delivers them, and sends each
 * proposer the result with the hash of its log. If logs diverge, it rolls back the commands that were not chosen. If nothing more can be
 * chosen, it starts a view change. See `RULES.md`.
 */
export class Acceptor implements Admitting<AcceptorMessage> {
  readonly admission: UpgradingAdmission;
  readonly #isValue: boolean;
  readonly #log: Log;
  readonly #replySender: ReplySender;
  readonly #catchUp: CatchUp;
  readonly #change: ViewChange;
  readonly #others: readonly Address[];
  /** The leader state of the current view, if this acceptor leads it. */
  #led: ProgressTracker | undefined;
  /** Length of the log when the leader's last `sync` arrived. */
  #hadAtSync = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly placement: Placement,
    private readonly options: SpeculativePaxosOptions,
    machine: StateMachine,
    codecs: StateMachineCodecs,
  ) {
    const { members: acceptors, quorum } = placement;
    this.#log = new Log(context, effects, options, machine, codecs, acceptors.length > 1);
    this.#replySender = new ReplySender(context, effects, this.#log);
    this.#catchUp = new CatchUp(context, effects, options, this.#log);
    this.#others = othersOf(placement, context);
    this.#isValue = isReplicatedValue(machine);
    const upgrader = this.#isValue && options.upgrade === 'automatic' ? { proposeUpgrade: () => this.#proposeUpgrade() } : undefined;
    this.admission = new UpgradingAdmission(context, effects, { acceptors, quorum }, options.retry, this.#log.admission, upgrader);
    this.#change = new ViewChange(context, effects, placement, options, this.#log, this.admission);
  }

  start(): void {
    if (this.context.tracing) this.effects.trace({ event: 'start', members: this.placement.members });
    this.#log.start();
    this.#change.entered();
    // A leader that restarts has lost its knowledge of the other logs, but continues to lead its view.
    if (leaderOf(this.placement, this.#log.place.view) === this.context.self.node) this.#lead();
    this.#change.heard();
    this.tell();
    this.#show();
  }

  // ── commands ───────────────────────────────────────────────────────────────────────────────────────────────────────

  request({ command }: Request): void {
    for (const other of this.#others) this.effects.send(other, { kind: 'deliver', command });
    this.deliver({ kind: 'deliver', command });
  }

  deliver({ command }: Deliver): void {
    const { history, place, chosen } = this.#log;
    const slot = history.slotOf(command);
    if (slot !== undefined) return this.#replySender.tell(slot);
    if (this.#log.outcomesOf(command) !== undefined) return this.#replySender.tellForgotten(command);
    if (this.#log.isStale(command) || !this.#mayExecute || (place.order === 'leader' && this.#leadership === undefined)) return;
    if (history.length - chosen >= this.options.window || history.bytesFrom(chosen) + sizeOf(command) > this.options.windowBytes) return;
    const before = history.hash;
    this.#execute(command);
    if (place.order !== 'leader') return;
    for (const other of this.#others)
      this.effects.send(other, { kind: 'follow', view: place.view, slot: history.length - 1, before, command });
    this.#learnAsLeader();
  }

  follow({ view, slot, before, command }: OrderedCommand, leader: Address): void {
    const { history, place } = this.#log;
    if (view !== place.view || !this.#mayExecute) return;
    if (before === history.hash) this.#execute(command);
    else if (slot > history.length) this.#catchUp.ask(leader);
  }

  hello(_message: unknown, proposer: Address): void {
    const { place, chosen } = this.#log;
    this.effects.send(proposer, { kind: 'timeIs', time: Math.max(0, Math.floor(this.context.wallClock())) });
    this.effects.send(proposer, { kind: 'greeted', view: place.view, chosen });
  }

  probe({ number }: Probe, proposer: Address): void {
    this.effects.send(proposer, { kind: 'heard', number });
  }

  supportedFormat(message: SupportedFormat, from: Address): void {
    this.admission.announced(message, from);
  }

  /**
   * Proposes the format upgrade if it is due. Also called on a timer, because a view change may roll the upgrade back, or the message may
   * be lost.
   */
  #proposeUpgrade(): void {
    if (!this.#log.isUpgraded && this.admission.mayUpgrade) this.request({ kind: 'request', command: UPGRADE });
  }

  get #mayExecute(): boolean {
    const { place, isInstalling, isStopping } = this.#log;
    return this.admission.mayVote && place.promised === place.view && !isInstalling && !isStopping;
  }

  #execute(command: Command): void {
    this.admission.used();
    this.#log.append(command);
    const { history, place } = this.#log;
    const slot = history.length - 1;
    if (tracesAt(this.context, slot))
      this.effects.trace({ event: 'execute', view: place.view, order: place.order, slot, hash: history.hash, command });
    this.#replySender.tell(slot);
    this.#show();
  }

  // ── chosen entries ─────────────────────────────────────────────────────────────────────────────────────────────────

  sync({ view, length, chosen, hash }: Sync, leader: Address): void {
    const { history, place } = this.#log;
    if (view < place.promised) return this.effects.send(leader, { kind: 'outdated', promised: place.promised });
    this.#change.heard();
    if (this.#log.isInstalling) return;
    // A chosen prefix is valid regardless of the view.
    if (history.hashAt(chosen) === hash) this.#learn(chosen);
    const { mayVote } = this.admission;
    // An acceptor that may not vote enters no view, and only fetches chosen commands.
    if (view > place.view && (mayVote || chosen > this.#log.chosen)) return this.#catchUp.ask(leader, mayVote ? place.view : view);
    if (chosen > this.#log.chosen) this.#catchUp.ask(leader);
    const asked = Math.min(length, history.length);
    const own = history.hashAt(asked);
    if (own === undefined || !mayVote) return;
    this.effects.send(leader, { kind: 'synced', view, length: asked, hash: own });
    // The leader lacks commands that were already here at its last `sync`. It cannot notice that, because its whole log is chosen, so send
    // them.
    if (length < Math.min(this.#hadAtSync, history.length)) this.effects.send(leader, this.#log.enterFrom(length));
    this.#hadAtSync = history.length;
  }

  synced({ view, length, hash }: SyncReply, { node }: Address): void {
    if (view !== this.#log.place.view) return;
    this.#leadership?.heard(node, length, hash, this.context.now());
    this.#showSilence();
    this.#learnAsLeader();
  }

  lack(message: CatchUpRequest, asker: Address): void {
    this.#catchUp.help(message, asker, this.#leadership !== undefined);
  }

  facts(message: CatchUpResponse, from: Address): void {
    this.#hearOfChosen(() => this.#catchUp.facts(message, from));
  }

  part(message: StatePart, from: Address): void {
    this.#hearOfChosen(() => this.#catchUp.part(message, from));
  }

  /**
   * Handles catch-up data. If more commands become chosen, that happened in a later view, so the leader state is dropped: it describes
   * another log.
   */
  #hearOfChosen(hear: () => void): void {
    const { chosen } = this.#log;
    hear();
    if (this.#log.chosen > chosen) this.#led = undefined;
    this.#show();
  }

  nextPart(message: NextStatePart, from: Address): void {
    this.#catchUp.nextPart(message, from);
  }

  checkpointed(): void {
    this.#log.checkpointed();
  }

  digestTimer(): void {
    this.#log.digests.timer();
  }

  digestsSynced(): void {}

  /** Starts a graceful stop: executes no more commands, and writes a snapshot once all executed commands are known to be chosen. */
  saveState(): void {
    this.#log.stop();
    this.effects.startTimer('stop', this.options.patience + 2 * this.options.sync, { kind: 'saveNow' });
    if (this.#leadership !== undefined) this.tell();
  }

  /** Timeout of a graceful stop: saves without waiting for the unconfirmed rest of the log, which the next start replays. */
  saveNow(): void {
    this.#log.stopWaiting();
  }

  #learn(length: number): void {
    this.#log.learn(length);
    this.#show();
  }

  #learnAsLeader(): void {
    const leadership = this.#leadership;
    if (leadership === undefined || leadership.chosen <= this.#log.chosen) return;
    leadership.progressed(this.context.now());
    this.#learn(leadership.chosen);
    // Send `sync` at once: the others may be stopping too, and this node may be gone before its next round.
    if (this.#log.isStopping) this.tell();
  }

  // ── views ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Periodic tick. The leader polls the other acceptors' logs, and decides whether to start a view change. */
  tell(): void {
    this.effects.startTimer('tell', this.options.sync, { kind: 'tell' });
    this.#showSilence();
    this.#proposeUpgrade();
    if (this.#change.isUnderWay) return this.#begins(this.#change.goOn());
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    const { history, place, chosen } = this.#log;
    if (this.#change.isOutdated) {
      this.#led = undefined;
      return this.#change.heard();
    }
    this.#learnAsLeader();
    const { length } = history;
    for (const other of this.#others)
      this.effects.send(other, { kind: 'sync', view: place.view, length, chosen, hash: history.hashAt(chosen) as Hash });
    for (const node of leadership.behind()) this.effects.send(this.context.address('acceptor', node), this.#log.enterFrom(chosen));
    const now = this.context.now();
    const ordersLong =
      place.order === 'leader' && now - leadership.begunAt > this.#change.calm && leadership.heardOf >= this.placement.fast;
    if (leadership.isStuck(now, this.options.patience) || ordersLong) this.#begins(this.#change.stand());
  }

  /** Election timeout: campaigns for the next view, because the leader was silent for too long. */
  watch(): void {
    this.#change.heard();
    if (this.#leadership === undefined) this.#begins(this.#change.stand());
  }

  begin(message: StartViewChange, candidate: Address): void {
    this.#change.begin(message, candidate);
  }

  reported(message: ViewChangeReply, from: Address): void {
    this.#begins(this.#change.reported(message, from));
  }

  tooFar(_message: unknown, ahead: Address): void {
    this.#change.tooFar();
    this.#catchUp.ask(ahead);
  }

  outdated({ promised }: Outdated, { node }: Address): void {
    this.#change.outdated(promised, node);
  }

  enter({ view, order, began, first, before, commands }: StartView, leader: Address): void {
    const { history, place, isInstalling, chosen } = this.#log;
    if (view < place.promised) return this.effects.send(leader, { kind: 'outdated', promised: place.promised });
    if (isInstalling || !this.admission.mayVote) return;
    this.#change.heard();
    if (history.hashAt(first) !== before) {
      // If `first` is within the chosen prefix, the message is stale and that part was only truncated here. Do not ask again: the reply
      // might be stale too, in an endless loop.
      if (first > chosen) this.#catchUp.ask(leader);
      return;
    }
    if (view > place.view) {
      // The message is stale: either its view has advanced since, or it was superseded by another view that has chosen commands.
      if (!this.#log.keepsChosen(first, commands)) return this.#catchUp.ask(leader);
      return this.#enter({ promised: view, view, order, began }, first, commands);
    }
    // Within the same view, accept only commands that extend this acceptor's own log.
    const hashes = hashesFrom(before, commands);
    const known = history.length - first;
    if (hashes[known] === history.hash) for (const command of commands.slice(known)) this.#execute(command);
  }

  #begins(viewStart: ViewStart | undefined): void {
    if (viewStart === undefined) return;
    const { place, first, commands } = viewStart;
    this.#enter(place, first, commands);
    for (const other of this.#others) this.effects.send(other, this.#log.enterFrom(first));
  }

  #enter(place: ViewState, first: number, commands: readonly Command[]): void {
    this.#change.entered();
    this.admission.used();
    this.#log.replace(place, first, commands);
    const { history, chosen } = this.#log;
    if (this.context.tracing)
      this.effects.trace({ event: 'enter', view: place.view, order: place.order, length: history.length, from: first, commands });
    this.#led = undefined;
    if (leaderOf(this.placement, place.view) === this.context.self.node) this.#lead();
    for (let slot = chosen; slot < history.length; slot++) this.#replySender.tell(slot);
    this.#learnAsLeader();
    this.#show();
  }

  #lead(): void {
    this.#led = new ProgressTracker(this.placement, this.#log, this.context.self.node, this.context.now());
  }

  /**
   * The leader state, or undefined once this acceptor has promised another view or while it may not vote. After the loss of its disk that
   * is permanent, and the others must not wait for it.
   */
  get #leadership(): ProgressTracker | undefined {
    const { promised, view } = this.#log.place;
    return promised === view && this.admission.mayVote ? this.#led : undefined;
  }

  #showSilence(): void {
    const silent = this.#leadership?.silentSince(this.context.now() - 2 * this.options.patience) ?? this.#change.silent;
    if (silent !== undefined) updateSilenceGauge(this.context.gauges, this.placement, silent);
  }

  #show(): void {
    updateGauges(this.context.gauges, this.placement, this.#log);
    if (this.#isValue) this.context.gauges.valueFormat = this.#log.isUpgraded ? 8 : 7;
    if (!this.context.tracing) return;
    const same = this.#leadership?.counted ?? [];
    if (same.length > 0) this.effects.trace({ event: 'count', view: this.#log.place.view, same });
  }
}
