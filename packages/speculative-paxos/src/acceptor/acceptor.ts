import type { StateMachine, StateMachineCodecs } from '@synod/core';
import type { ActorContext, Address, Admitting, Effects, NextStatePart, StatePart } from '@synod/core/consensus';
import {
  initialChunksOf,
  isReplicatedValue,
  type SupportedFormat,
  tracesAt,
  UpgradingAdmission,
  upgradePayloads,
} from '@synod/core/internal';
import { type Command, sizeOf, upgradeFrom } from '../command.js';
import type { AcceptorGauges } from '../gauges.js';
import type {
  AcceptorMessage,
  BroadcastProbeRequest,
  CatchUpRequest,
  CatchUpResponse,
  DeliverCommand,
  LogSyncPoll,
  LogSyncReply,
  OrderedCommand,
  RelayRequest,
  SpeculativeMessage,
  StaleViewRejection,
  StartView,
  StartViewChange,
  ViewChangeReply,
} from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import { leaderOf, othersOf, type Placement } from '../view-quorums.js';
import type { ViewState } from './acceptor-log.js';
import { CatchUpProtocol } from './catch-up-protocol.js';
import { type Hash, hashesFrom } from './hash-chained-log.js';
import { ProgressTracker } from './progress-tracker.js';
import { ReplySender } from './reply-sender.js';
import { SpeculativeLog } from './speculative-log.js';
import { ViewChange, type ViewStart } from './view-change.js';

/**
 * The replica of Speculative Paxos. It executes commands speculatively in the order in which the network delivers them, and sends each
 * proposer the result with the hash of its log. If logs diverge, it rolls back the commands that were not chosen. If nothing more can be
 * chosen, it starts a view change. See `RULES.md`.
 */
export class Acceptor implements Admitting<AcceptorMessage> {
  readonly admission: UpgradingAdmission;
  readonly #isValue: boolean;
  readonly #log: SpeculativeLog;
  readonly #replySender: ReplySender;
  readonly #catchUp: CatchUpProtocol;
  readonly #viewChange: ViewChange;
  readonly #others: readonly Address[];
  /** The leader's record of how far the other acceptors' logs match its own. Set only if this acceptor leads the current view. */
  #progressTracker: ProgressTracker | undefined;
  /** Length of this acceptor's log when the leader's previous poll (`sync`) arrived. Used to detect commands that the leader has missed. */
  #lengthAtLastSync = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly placement: Placement,
    private readonly options: SpeculativePaxosOptions,
    private readonly machine: StateMachine,
    codecs: StateMachineCodecs,
  ) {
    const { members: acceptors, quorum } = placement;
    this.#log = new SpeculativeLog(context, effects, options, machine, codecs, acceptors.length > 1);
    this.#replySender = new ReplySender(context, effects, this.#log);
    this.#catchUp = new CatchUpProtocol(context, effects, options, this.#log);
    this.#others = othersOf(placement, context);
    this.#isValue = isReplicatedValue(machine);
    const upgrader = this.#isValue ? { proposeUpgrade: () => this.#proposeUpgrade() } : undefined;
    this.admission = new UpgradingAdmission(context, effects, { acceptors, quorum }, options.retry, this.#log.admission, upgrader);
    this.#viewChange = new ViewChange(context, effects, placement, options, this.#log, this.admission);
  }

  /** True if the log has commands of a value, but no upgrade to data format 8. */
  get hasLegacyValue(): boolean {
    const { history, isUpgraded } = this.#log;
    // Before `start`, only the snapshot has been restored.
    return this.#isValue && history.length > 0 && !isUpgraded && !history.from(history.first).some(({ type }) => type === 'upgrade');
  }

  start(): void {
    if (this.context.tracing) this.effects.trace({ event: 'start', members: this.placement.members });
    this.#log.start();
    this.#viewChange.onViewEntered();
    // A leader that restarts continues to lead its view, although it must learn again how far the other acceptors' logs match its own.
    if (leaderOf(this.placement, this.#log.viewState.view) === this.context.self.node) this.#becomeLeader();
    this.#viewChange.resetElectionTimer();
    this.tell();
    this.#updateGauges();
  }

  // ── commands ───────────────────────────────────────────────────────────────────────────────────────────────────────

  request({ command }: RelayRequest): void {
    for (const other of this.#others) this.effects.send(other, { kind: 'deliver', command });
    this.deliver({ kind: 'deliver', command });
  }

  deliver({ command }: DeliverCommand): void {
    // A view change may have emptied the log, and no command may precede the initial state.
    if (this.#log.history.length === 0 && command.type !== 'upgrade' && this.#mayExecute) this.#proposeUpgrade();
    const { history, viewState, chosen } = this.#log;
    const slot = history.slotOf(command);
    if (slot !== undefined) return this.#replySender.sendOutcome(slot);
    if (this.#log.outcomesOf(command) !== undefined) return this.#replySender.sendCompactedOutcome(command);
    if (this.#log.isStale(command) || !this.#mayExecute || (viewState.order === 'leader' && this.#leadership === undefined)) return;
    if (history.length - chosen >= this.options.window || history.bytesFrom(chosen) + sizeOf(command) > this.options.windowBytes) return;
    const before = history.hash;
    this.#execute(command);
    if (viewState.order === 'leader') {
      for (const other of this.#others)
        this.effects.send(other, { kind: 'follow', view: viewState.view, slot: history.length - 1, before, command });
      this.#learnAsLeader();
    }
    const { window, windowBytes } = this.options;
    if (this.#leadership?.recordCommand(Math.max(1 / window, sizeOf(command) / windowBytes))) this.#poll();
  }

  follow({ view, slot, before, command }: OrderedCommand, leader: Address): void {
    const { history, viewState } = this.#log;
    if (view !== viewState.view || !this.#mayExecute) return;
    if (before === history.hash) this.#execute(command);
    else if (slot > history.length) this.#catchUp.request(leader);
  }

  hello(_message: unknown, proposer: Address): void {
    const { viewState, chosen } = this.#log;
    this.effects.send(proposer, { kind: 'timeIs', time: Math.max(0, Math.floor(this.context.wallClock())) });
    this.effects.send(proposer, { kind: 'greeted', view: viewState.view, chosen });
  }

  probe({ number }: BroadcastProbeRequest, proposer: Address): void {
    this.effects.send(proposer, { kind: 'heard', number });
  }

  supportedFormat(message: SupportedFormat, from: Address): void {
    this.admission.announced(message, from);
  }

  /**
   * Proposes the command that upgrades the state machine to the newest data format that all members support. Also called on a timer, because a
   * view change may roll the upgrade back, or the message may be lost.
   */
  #proposeUpgrade(): void {
    const format = this.admission.commonFormat;
    if (format <= this.#log.format) return;
    const initial = this.#log.history.length === 0 ? initialChunksOf(this.machine, format, this.options.commandBytes) : [];
    this.request({ kind: 'request', command: upgradeFrom(upgradePayloads(format, initial)) });
  }

  get #mayExecute(): boolean {
    const { viewState, isInstalling, isStopping } = this.#log;
    return this.admission.mayVote && viewState.promised === viewState.view && !isInstalling && !isStopping;
  }

  #execute(command: Command): void {
    this.admission.onPromiseOrVote();
    this.#log.append(command);
    const { history, viewState } = this.#log;
    const slot = history.length - 1;
    if (tracesAt(this.context, slot))
      this.effects.trace({ event: 'execute', view: viewState.view, order: viewState.order, slot, hash: history.hash, command });
    this.#replySender.sendOutcome(slot);
    this.#updateGauges();
  }

  // ── chosen entries ─────────────────────────────────────────────────────────────────────────────────────────────────

  sync({ view, length, chosen, hash }: LogSyncPoll, leader: Address): void {
    const { history, viewState } = this.#log;
    if (view < viewState.promised) return this.effects.send(leader, { kind: 'outdated', promised: viewState.promised });
    this.#viewChange.resetElectionTimer();
    if (this.#log.isInstalling) return;
    // If the local log contains the leader's chosen prefix, mark that prefix as chosen. This holds in any view.
    if (history.hashAt(chosen) === hash) this.#markChosen(chosen);
    const { mayVote } = this.admission;
    // The leader is in a newer view, so request its log. An acceptor that may not vote, as after losing its disk, does not enter that view
    // and only fetches the chosen commands that it lacks.
    if (view > viewState.view && (mayVote || chosen > this.#log.chosen))
      return this.#catchUp.request(leader, mayVote ? viewState.view : view);
    if (chosen > this.#log.chosen) this.#catchUp.request(leader);
    const comparedLength = Math.min(length, history.length);
    const localHash = history.hashAt(comparedLength);
    if (localHash === undefined || !mayVote) return;
    this.effects.send(leader, { kind: 'synced', view, length: comparedLength, hash: localHash });
    // If the leader still lacks commands that this acceptor already had at the previous poll, send them. The leader cannot notice the gap
    // itself, because its whole log is chosen.
    if (length < Math.min(this.#lengthAtLastSync, history.length)) this.effects.send(leader, this.#log.startViewMessageFrom(length));
    this.#lengthAtLastSync = history.length;
  }

  synced({ view, length, hash }: LogSyncReply, { node }: Address): void {
    if (view !== this.#log.viewState.view) return;
    this.#leadership?.recordReply(node, length, hash, this.context.now());
    this.#updateSilenceGauge();
    this.#learnAsLeader();
  }

  lack(message: CatchUpRequest, requester: Address): void {
    this.#catchUp.serve(message, requester, this.#leadership !== undefined);
  }

  facts(message: CatchUpResponse, from: Address): void {
    this.#handleCatchUp(() => this.#catchUp.onResponse(message, from));
  }

  part(message: StatePart, from: Address): void {
    this.#handleCatchUp(() => this.#catchUp.onSnapshotPart(message, from));
  }

  /**
   * Runs `handle`, which applies commands or a snapshot from another acceptor. If more commands become chosen as a result, a later view
   * chose them, so this acceptor stops acting as the leader of its own view.
   */
  #handleCatchUp(handle: () => void): void {
    const { chosen } = this.#log;
    handle();
    if (this.#log.chosen > chosen) this.#progressTracker = undefined;
    this.#updateGauges();
  }

  nextPart(message: NextStatePart, from: Address): void {
    this.#catchUp.sendNextPart(message, from);
  }

  checkpointed(): void {
    this.#log.checkpointed();
  }

  digestTimer(): void {
    this.#log.digests.onIdleTimer();
  }

  digestsSynced(): void {}

  /** Starts a graceful stop: executes no more commands, and writes a snapshot once all executed commands are known to be chosen. */
  'synod:nodeStopping'(): void {
    this.#log.stop();
    this.effects.startTimer('stop', this.options.timeout + 2 * this.options.sync, { kind: 'saveNow' });
    if (this.#leadership !== undefined) this.tell();
  }

  /**
   * Called when a graceful stop times out. Writes the final snapshot without waiting for the remaining commands to be chosen; the next
   * start replays them.
   */
  saveNow(): void {
    this.#log.stopWaiting();
  }

  #markChosen(length: number): void {
    this.#log.markChosen(length);
    this.#updateGauges();
  }

  #learnAsLeader(): void {
    const leadership = this.#leadership;
    if (leadership === undefined || leadership.chosen <= this.#log.chosen) return;
    leadership.recordProgress(this.context.now());
    this.#markChosen(leadership.chosen);
    // During shutdown, announce the chosen prefix at once: the other acceptors may be stopping too, and this node may be gone before its
    // next periodic `sync`.
    if (this.#log.isStopping) this.tell();
  }

  /** Announces the chosen prefix to the other acceptors, whose replies show how far their logs match the leader's. */
  #poll(): void {
    const { history, viewState, chosen } = this.#log;
    const [length, hash] = [history.length, history.hashAt(chosen) as Hash];
    for (const other of this.#others) this.effects.send(other, { kind: 'sync', view: viewState.view, length, chosen, hash });
    this.#leadership?.recordPoll();
  }

  // ── views ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Periodic tick. The leader polls the other acceptors' logs, and decides whether to start a view change. */
  tell(): void {
    this.effects.startTimer('tell', this.options.sync, { kind: 'tell' });
    this.#updateSilenceGauge();
    this.#proposeUpgrade();
    if (this.#viewChange.isInProgress) return this.#startView(this.#viewChange.continueCampaign());
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    const { viewState, chosen } = this.#log;
    if (this.#viewChange.isOutdated) {
      this.#progressTracker = undefined;
      return this.#viewChange.resetElectionTimer();
    }
    this.#learnAsLeader();
    this.#poll();
    for (const node of leadership.laggingNodes())
      this.effects.send(this.context.address('acceptor', node), this.#log.startViewMessageFrom(chosen));
    const now = this.context.now();
    const mayReturnToNetworkOrder =
      viewState.order === 'leader' &&
      now - leadership.startedAt > this.#viewChange.cooldownMs &&
      leadership.respondentCount >= this.placement.fast;
    if (leadership.isStuck(now, this.options.timeout) || mayReturnToNetworkOrder) this.#startView(this.#viewChange.campaign());
  }

  /** Election timeout: campaigns for the next view, because the leader was silent for too long. */
  watch(): void {
    this.#viewChange.resetElectionTimer();
    if (this.#leadership === undefined) this.#startView(this.#viewChange.campaign());
  }

  begin(message: StartViewChange, candidate: Address): void {
    this.#viewChange.onStartViewChange(message, candidate);
  }

  reported(message: ViewChangeReply, from: Address): void {
    this.#startView(this.#viewChange.onReport(message, from));
  }

  tooFar(_message: unknown, ahead: Address): void {
    this.#viewChange.abandonCampaign();
    this.#catchUp.request(ahead);
  }

  outdated({ promised }: StaleViewRejection, { node }: Address): void {
    this.#viewChange.onOutdated(promised, node);
  }

  enter({ view, order, began, first, before, commands }: StartView, leader: Address): void {
    const { history, viewState, isInstalling, chosen } = this.#log;
    if (view < viewState.promised) return this.effects.send(leader, { kind: 'outdated', promised: viewState.promised });
    if (isInstalling || !this.admission.mayVote) return;
    this.#viewChange.resetElectionTimer();
    if (history.hashAt(first) !== before) {
      // The leader's commands do not connect to the local log, so request the missing ones. Do not if they start within the chosen prefix:
      // the message is then stale and that part was merely truncated here, and the reply could be stale too, in an endless loop.
      if (first > chosen) this.#catchUp.request(leader);
      return;
    }
    if (view > viewState.view) {
      // Do not enter the view with a log that would overwrite chosen commands; request the leader's current log instead. Such a message is
      // stale: its view has advanced since, or a later view has chosen other commands.
      if (!this.#log.keepsChosen(first, commands)) return this.#catchUp.request(leader);
      return this.#enterView({ promised: view, view, order, began }, first, commands);
    }
    // The message is for the view that this acceptor is already in, so execute its commands only if they extend the local log.
    const hashes = hashesFrom(before, commands);
    const overlap = history.length - first;
    if (hashes[overlap] === history.hash) for (const command of commands.slice(overlap)) this.#execute(command);
  }

  #startView(viewStart: ViewStart | undefined): void {
    if (viewStart === undefined) return;
    const { place: viewState, first, commands } = viewStart;
    this.#enterView(viewState, first, commands);
    for (const other of this.#others) this.effects.send(other, this.#log.startViewMessageFrom(first));
  }

  #enterView(viewState: ViewState, first: number, commands: readonly Command[]): void {
    this.#viewChange.onViewEntered();
    this.admission.onPromiseOrVote();
    this.#log.replace(viewState, first, commands);
    const { history, chosen } = this.#log;
    if (this.context.tracing)
      this.effects.trace({ event: 'enter', view: viewState.view, order: viewState.order, length: history.length, from: first, commands });
    this.#progressTracker = undefined;
    if (leaderOf(this.placement, viewState.view) === this.context.self.node) this.#becomeLeader();
    for (let slot = chosen; slot < history.length; slot++) this.#replySender.sendOutcome(slot);
    this.#learnAsLeader();
    this.#updateGauges();
  }

  #becomeLeader(): void {
    this.#progressTracker = new ProgressTracker(this.placement, this.#log, this.context.self.node, this.context.now());
  }

  /**
   * The leader's progress tracker, or undefined if this acceptor does not lead, has promised a later view, or may not vote. An acceptor
   * that has lost its disk may never vote again, so it must not stay the leader that the others wait for.
   */
  get #leadership(): ProgressTracker | undefined {
    const { promised, view } = this.#log.viewState;
    return promised === view && this.admission.mayVote ? this.#progressTracker : undefined;
  }

  /** Sets the `silence` gauge if too many members are silent: without a majority, nothing can be chosen in any view. */
  #updateSilenceGauge(): void {
    const silent = this.#leadership?.silentSince(this.context.now() - 2 * this.options.timeout) ?? this.#viewChange.silentMembers;
    if (silent === undefined) return;
    const gauges: AcceptorGauges = this.context.gauges;
    const { members, majority } = this.placement;
    if (members.length - silent.length >= majority) gauges.silence = undefined;
    else gauges.silence = `${majority} of ${members.length} members must answer, and no vote can come from ${silent.join(', ')}`;
  }

  #updateGauges(): void {
    const gauges: AcceptorGauges = this.context.gauges;
    const { history, viewState, chosen, rolledBackCount } = this.#log;
    gauges.leader = leaderOf(this.placement, viewState.view);
    gauges.view = viewState.view;
    gauges.order = viewState.order;
    gauges.chosen = chosen;
    gauges.applied = chosen;
    gauges.executed = history.length;
    gauges.kept = history.length - history.first;
    gauges.takenBack = rolledBackCount;
    if (this.#isValue) gauges.valueFormat = this.#log.format;
    if (!this.context.tracing) return;
    const same = this.#leadership?.matchesBeyondChosen ?? [];
    if (same.length > 0) this.effects.trace({ event: 'count', view: this.#log.viewState.view, same });
  }
}
