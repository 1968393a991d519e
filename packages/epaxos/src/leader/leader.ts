import type { ActorContext, Address, CallOutcome, CallTooLate, Effects, Role } from '@synod/core/consensus';
import type { Command } from '../command.js';
import { union } from '../conflict-keys.js';
import type { LeaderGauges } from '../gauges.js';
import { isWithin } from '../instance-numbering.js';
import type {
  Accepted,
  AssignRefused,
  BallotRefused,
  ClockReading,
  Decided,
  DependencyReply,
  EPaxosMessage,
  Executed,
  ForwardCommand,
  ForwardHello,
  ForwardHelloReply,
  ForwardRefused,
  ForwardResult,
  InstanceAssigned,
  LeaderMessage,
  LocalRead,
  PreAccepted,
  Promised,
  ReadResults,
  Recover,
  RetryCall,
  SnapshotInstalled,
  Submit,
} from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { CallBatcher } from './call-batcher.js';
import { CommandForwarder } from './command-forwarder.js';
import { ForwardedCommandHandler } from './forwarded-command-handler.js';
import { PhaseRunner } from './phase-runner.js';
import { QuorumReads } from './quorum-reads.js';
import { StaleReadGuard } from './stale-read-guard.js';

/**
 * The EPaxos command leader. It proposes its own node's commands and commands that other nodes forward to it, and recovers stalled
 * instances of other nodes. (`RULES.md`)
 *
 * It keeps no durable state. It also runs on nodes outside the group, where it forwards commands to a member.
 */
export class Leader implements Role<LeaderMessage> {
  readonly #isMember: boolean;
  readonly #incarnation: number;
  readonly #attempts: PhaseRunner;
  readonly #calls: CallBatcher;
  readonly #commandForwarder: CommandForwarder;
  readonly #forwardedCommands: ForwardedCommandHandler;
  readonly #reads: QuorumReads;
  readonly #staleReadGuard: StaleReadGuard;
  /** The commands that this node leads, by instance, until they are executed. */
  readonly #led = new Map<number, Command>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    placement: Placement,
    private readonly options: EPaxosOptions,
    classesOf: (payload: Uint8Array) => readonly number[] = () => [],
  ) {
    const { members } = placement;
    this.#isMember = members.includes(context.self.node);
    this.#incarnation = (context.random.uint32() % 2 ** 20) * 2 ** 32 + context.random.uint32();
    this.#attempts = new PhaseRunner(context, effects, placement, options);
    this.#reads = new QuorumReads(context, effects, placement, options.callers);
    this.#staleReadGuard = new StaleReadGuard(this.#incarnation);
    const route = {
      lead: (command: Command) => this.#proposeOrForward(command),
      isFull: () => this.#isFull,
      tryCancel: (call: number) => this.#commandForwarder.dropUnsent(call),
    };
    this.#calls = new CallBatcher(context, effects, options, this.#incarnation, route);
    this.#commandForwarder = new CommandForwarder(context, effects, members, this.#calls);
    this.#forwardedCommands = new ForwardedCommandHandler(context, effects, this.#incarnation, options.commandBytes, (given) => {
      // Replicas would diverge if a damaged command touched keys outside its classes.
      const command =
        given.type === 'command' ? { ...given, classes: union([...given.classes, ...given.payloads.flatMap(classesOf)]) } : given;
      if (context.tracing) effects.trace({ event: 'carry', command });
      this.#proposeOrForward(command);
    });
  }

  start(): void {
    this.resend();
  }

  // ── calls of this node, and of forwarders ──────────────────────────────────────────────────────────────────────────────

  submit(message: Submit): void {
    this.#calls.waiting.submit(message);
  }

  flush(): void {
    this.#calls.flush();
  }

  again(message: RetryCall): void {
    this.#calls.waiting.retryCall(message);
  }

  tooLate(_: CallTooLate): void {
    this.#calls.waiting.onDeadline();
  }

  /**
   * Serves a local read from this node's learner. Falls back to a regular query if this node is not a member, or has executed less than its
   * callers have seen.
   */
  look(message: LocalRead): void {
    if (this.#isMember && !this.#staleReadGuard.isAhead) this.effects.send(this.context.address('learner'), message);
    else this.#calls.waiting.submit({ kind: 'submit', call: message.call });
  }

  greet(_: ForwardHello, forwarder: Address): void {
    if (this.#isMember) this.#forwardedCommands.onHello(forwarder);
  }

  clockIs(message: ClockReading): void {
    this.#commandForwarder.onClockReading(message);
  }

  greeted(message: ForwardHelloReply, host: Address): void {
    this.#commandForwarder.onHelloReply(message, host);
  }

  carry(message: ForwardCommand, forwarder: Address): void {
    if (!this.#isFull) this.#forwardedCommands.onForward(message, forwarder);
  }

  carried(message: ForwardResult): void {
    this.#staleReadGuard.markAnsweredRemotely();
    this.#commandForwarder.onResult(message);
  }

  notCarried(message: ForwardRefused): void {
    this.#commandForwarder.onRefused(message);
  }

  // ── instances ──────────────────────────────────────────────────────────────────────────────────────────────────────

  led(message: InstanceAssigned): void {
    // Do not track a data format upgrade: no caller waits for it, and the acceptor retries it if necessary.
    if (message.command.type !== 'upgrade') this.#led.set(message.instance, message.command);
    this.#attempts.onInstanceAssigned(message);
  }

  notLed({ command }: AssignRefused): void {
    if (this.#isOwn(command)) this.#commandForwarder.forwardOrQueue(command);
    else this.#forwardedCommands.onAssignRefused(command, false);
  }

  recover(message: Recover): void {
    this.#attempts.recover(message);
  }

  promised(message: Promised, from: Address): void {
    this.#attempts.promised(message, from);
  }

  preAccepted(message: PreAccepted, from: Address): void {
    this.#attempts.preAccepted(message, from);
  }

  accepted(message: Accepted, from: Address): void {
    this.#attempts.accepted(message, from);
  }

  refused(message: BallotRefused): void {
    this.#attempts.refused(message);
  }

  decided({ instance, isNoOp }: Decided): void {
    this.#attempts.decided(instance);
    const command = this.#led.get(instance);
    if (command === undefined || !isNoOp) return;
    this.#led.delete(instance);
    if (this.#isOwn(command)) this.#calls.retryOrRefuse(command);
    else this.#forwardedCommands.proposeOrRefuse(command);
  }

  executed({ instance, command, outcomes }: Executed): void {
    if (!this.#led.delete(instance)) return;
    this.#deliverOutcomes(command, outcomes);
  }

  surveyed(message: DependencyReply, from: Address): void {
    const read = this.#reads.onReply(message, from);
    if (read !== undefined) this.effects.send(this.context.address('acceptor'), { kind: 'read', ...read });
  }

  answered({ command, outcomes }: ReadResults): void {
    this.#staleReadGuard.onReadAnswered(command);
    this.#deliverOutcomes(command, outcomes);
  }

  skipped({ executed, beyond }: SnapshotInstalled): void {
    this.#attempts.onSnapshotInstalled(executed);
    for (const [instance, command] of this.#led) {
      if (!isWithin(instance, executed) && !beyond.includes(instance)) continue;
      this.#led.delete(instance);
      if (this.#isOwn(command)) this.#calls.outcomeUnknown(command);
      else this.#forwardedCommands.onAssignRefused(command, true);
    }
  }

  resend(): void {
    this.#attempts.resend();
    this.#reads.resend(
      (command) => this.#isOwn(command) && !this.#staleReadGuard.isCatchUpRead(command) && this.#calls.isAbandoned(command),
    );
    const catchUpRead = this.#isMember ? this.#staleReadGuard.nextCatchUpRead() : undefined;
    if (catchUpRead !== undefined) this.#reads.start(catchUpRead);
    // This node may have gained the right to vote, so try to propose the commands that await forwarding itself.
    if (this.#isMember) for (const command of this.#commandForwarder.takeWaiting()) this.#proposeOrForward(command);
    this.#commandForwarder.resend();
    this.#calls.flush();
    const gauges: LeaderGauges = this.context.gauges;
    gauges.open = this.#attempts.size;
    gauges.waiting = this.#calls.waiting.size;
    this.effects.startTimer('resend', this.options.retry, { kind: 'resend' });
  }

  /**
   * True if no further instance may start (backpressure): too many are unfinished, or peers have stopped replying. Limiting the waiting
   * calls is not enough, because callers of queries can time out and retry while their instances remain undecided.
   */
  get #isFull(): boolean {
    return this.#led.size >= this.options.callers || this.#attempts.isIsolated;
  }

  #isOwn({ incarnation }: Command): boolean {
    return incarnation === this.#incarnation;
  }

  #proposeOrForward(command: Command): void {
    if (!this.#isMember) this.#commandForwarder.forwardOrQueue(command);
    else if (command.type === 'read') this.#reads.start(command);
    else this.effects.send(this.context.address('acceptor'), { kind: 'lead', command });
  }

  #deliverOutcomes(command: Command, outcomes: readonly CallOutcome[]): void {
    if (this.#isOwn(command)) this.#calls.onBatchEnded(command, outcomes);
    else this.#forwardedCommands.onCommandEnded(command, outcomes);
  }
}
