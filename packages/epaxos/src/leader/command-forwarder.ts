import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import { isFresh, type RemoteClock, remoteDeadline } from '@synod/core/internal';
import type { Command } from '../command.js';
import type { ClockReading, EPaxosMessage, ForwardHelloReply, ForwardRefused, ForwardResult } from '../messages.js';
import type { CallBatcher } from './call-batcher.js';

/**
 * The member to which this node forwards its commands (the host), in one particular run of that member. `forwarderId` is the number that it
 * assigned to this node.
 */
interface ForwardTarget {
  readonly address: Address;
  readonly incarnation: number;
  readonly forwarderId: number;
  /**
   * The last clock reading of the member that commands are forwarded to, for converting deadlines. Undefined if it runs an older version
   * that does not report its clock.
   */
  clock: RemoteClock | undefined;
}

interface PendingForward {
  readonly command: Command;
  readonly host: ForwardTarget;
}

/** Number of unanswered retransmissions after which new commands are forwarded to another member. */
const MAX_RETRANSMISSIONS = 3;

/**
 * Guest side of command forwarding: a node that may not vote, or is not a member, sends its commands to a host that leads them. Each
 * command goes to only one incarnation of one member, which knows whether it has led the command. The command is therefore executed at most
 * once, and its outcome is unknown if that incarnation ends.
 */
export class CommandForwarder {
  /** Commands that have not been forwarded to a member yet. */
  readonly #unsent = new Map<number, Command>();
  /** Forwarded commands in the order of forwarding, by the call number under which they were sent. */
  readonly #forwarded = new Map<number, PendingForward>();
  /**
   * Counter from which forwarded calls get their numbers. A command that is redirected to another member gets a new number, so that each
   * member sees ascending numbers and can discard the outcomes below its oldest unanswered call.
   */
  #forwardedCallCount = 0;
  readonly #members: readonly Address[];
  #forwardTarget: ForwardTarget | undefined;
  /** The last clock reading received from any member, for expressing the deadlines of forwarded commands on that member's clock. */
  #clock: RemoteClock | undefined;
  /** Number of retransmissions since the last reply from the member that commands are forwarded to. */
  #retransmissions = 0;
  #nextMember: number;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    members: readonly string[],
    private readonly calls: CallBatcher,
  ) {
    this.#members = members.filter((node) => node !== context.self.node).map((node) => context.address('leader', node));
    this.#nextMember = context.random.uint32() % Math.max(1, this.#members.length);
  }

  forwardOrQueue(command: Command): void {
    if (this.#forwardTarget !== undefined && this.#isClockKnown(this.#forwardTarget, command))
      return this.#forward(command, this.#forwardTarget);
    this.#forwardTarget = undefined;
    this.#unsent.set(command.call, command);
    if (this.#unsent.size === 1) this.#sendHello();
  }

  dropUnsent(call: number): boolean {
    return this.#unsent.delete(call);
  }

  onClockReading({ incarnation, clock }: ClockReading): void {
    this.#clock = { incarnation, clock, at: this.context.now() };
    if (this.#forwardTarget?.incarnation === incarnation) this.#forwardTarget.clock = this.#clock;
  }

  onHelloReply({ incarnation, forwarderId }: ForwardHelloReply, address: Address): void {
    this.#retransmissions = 0;
    if (this.#forwardTarget !== undefined) return;
    const host = { address, incarnation, forwarderId, clock: this.#clock?.incarnation === incarnation ? this.#clock : undefined };
    this.#forwardTarget = host;
    // After a withdrawal, the next member is asked, so that a new client learns before its first command whether all are full.
    for (const command of this.takeWaiting())
      if (this.calls.withdrawIfMemoryFull(command, address.node)) this.#forwardTarget = undefined;
      else this.#forward(command, host);
  }

  onResult({ incarnation, forwarderId, call, outcomes }: ForwardResult): void {
    const pending = this.#forwarded.get(call);
    // Ignore a reply meant for an earlier run of this node, or sent by a member that no longer has the command.
    if (pending?.host.incarnation !== incarnation || pending.host.forwarderId !== forwarderId) return;
    this.#retransmissions = 0;
    this.#forwarded.delete(call);
    const { command } = pending;
    // Copy the result bytes before passing them on, because they are views into the received network frame.
    this.calls.onBatchEnded(
      command,
      outcomes.map(({ outcome, value }) => ({ outcome, value: value.slice() })),
    );
  }

  onRefused({ incarnation, forwarderId, call, isLost }: ForwardRefused): void {
    const pending = this.#forwarded.get(call);
    // Ignore a late refusal from a member other than the one that currently has the command.
    if (pending?.host.incarnation !== incarnation || pending.host.forwarderId !== forwarderId) return;
    this.#forwarded.delete(call);
    const { command, host } = pending;
    if (this.#forwardTarget === host) this.#forwardTarget = undefined;
    if (isLost) this.calls.outcomeUnknown(command);
    else if (this.calls.latestDeadline(command) > this.context.now()) this.#unsent.set(command.call, command);
    else this.calls.refuse(command);
  }

  /** Removes and returns the commands that have not been forwarded. The caller becomes responsible for them. */
  takeWaiting(): readonly Command[] {
    this.#dropAbandoned();
    const commands = [...this.#unsent.values()];
    this.#unsent.clear();
    return commands;
  }

  /** Retransmits unanswered `Forward` and `ForwardHello` messages. */
  resend(): void {
    this.#dropAbandoned();
    if (this.#forwarded.size > 0 && this.#retransmissions++ >= MAX_RETRANSMISSIONS) {
      this.#forwardTarget = undefined;
      for (const { command } of this.#forwarded.values()) this.calls.markStalled(command);
    }
    for (const [call, pending] of this.#forwarded) this.#sendForward(call, pending);
    if (this.#forwardTarget === undefined && this.#unsent.size > 0) this.#sendHello();
  }

  /** Drops queries that no caller waits for. They would otherwise accumulate for as long as no host replies. */
  #dropAbandoned(): void {
    for (const [call, command] of this.#unsent) if (this.calls.isAbandoned(command)) this.#unsent.delete(call);
    for (const [call, { command }] of this.#forwarded) if (this.calls.isAbandoned(command)) this.#forwarded.delete(call);
  }

  #sendHello(): void {
    const next = this.#members[this.#nextMember++ % this.#members.length];
    if (next !== undefined) this.effects.send(next, { kind: 'greet' });
  }

  /**
   * Forwards a command to a member under a new call number, offset by the id of this process run. The offset keeps this node from accepting
   * an outcome meant for its previous run, which the member may know under the same sender id after a duplicated `ForwardHelloReply`.
   */
  #forward(command: Command, host: ForwardTarget): void {
    const call = command.incarnation + this.#forwardedCallCount + 1;
    this.#forwardedCallCount += command.payloads.length;
    const pending = { command, host };
    this.#forwarded.set(call, pending);
    this.#sendForward(call, pending);
  }

  #sendForward(call: number, { command, host }: PendingForward): void {
    const { address, incarnation, forwarderId, clock } = host;
    // Queries need no deadline, because they change nothing however late they run.
    const until = clock && command.type === 'command' ? remoteDeadline(clock, this.calls.latestDeadline(command)) : undefined;
    this.effects.send(address, {
      kind: 'carry',
      incarnation,
      forwarderId,
      floor: this.#oldestUnansweredCall(host),
      command: { ...command, call },
      until,
    });
  }

  /** Returns true if the target member's last clock reading is recent enough to express this command's deadline on that clock. */
  #isClockKnown({ clock }: ForwardTarget, command: Command): boolean {
    return clock === undefined || command.type !== 'command' || isFresh(clock, this.calls.latestDeadline(command), this.context.now());
  }

  /**
   * Returns the number of the oldest call forwarded to this member that is still unanswered, or 0 if there is none. It is sent along with
   * commands, so that the member can discard its stored outcomes of earlier calls.
   */
  #oldestUnansweredCall({ incarnation, forwarderId }: ForwardTarget): number {
    for (const [call, { host }] of this.#forwarded) if (host.incarnation === incarnation && host.forwarderId === forwarderId) return call;
    return 0;
  }
}
