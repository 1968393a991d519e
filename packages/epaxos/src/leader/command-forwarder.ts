import { type ActorContext, type Address, type Effects, isFresh, type RemoteClock, remoteDeadline } from '@synod/core/consensus';
import type { Command } from '../command.js';
import type { ClockReading, EPaxosMessage, ForwardHelloReply, ForwardRefused, ForwardResult } from '../messages.js';
import type { Calls } from './calls.js';

/** One incarnation of a member that leads commands for this node. */
interface ForwardTarget {
  readonly address: Address;
  readonly life: number;
  readonly guest: number;
  /** The host's clock, or undefined if the host runs an older version that does not report it. */
  clock: RemoteClock | undefined;
}

interface PendingForward {
  readonly command: Command;
  readonly host: ForwardTarget;
}

/** Number of unanswered retransmissions after which another host is chosen. */
const MAX_RETRANSMISSIONS = 3;

/**
 * Guest side of command forwarding: a node that may not vote, or is not a member, sends its commands to a host that leads them. Each
 * command goes to only one incarnation of one member, which knows whether it has led the command. The command is therefore executed at most
 * once, and its outcome is unknown if that incarnation ends.
 */
export class CommandForwarder {
  /** Commands that have not been forwarded to a host yet. */
  readonly #waiting = new Map<number, Command>();
  /** Forwarded commands in the order of forwarding, by the call number that the host knows. */
  readonly #carried = new Map<number, PendingForward>();
  /**
   * Number of calls forwarded so far. A command that moves to another host is renumbered, so each host can discard everything below its
   * oldest open call.
   */
  #given = 0;
  readonly #members: readonly Address[];
  #forwardTarget: ForwardTarget | undefined;
  /** The most recent clock reading reported by any member. */
  #clock: RemoteClock | undefined;
  /** Number of retransmissions since the host's last reply. */
  #asked = 0;
  #turn: number;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    members: readonly string[],
    private readonly calls: Calls,
  ) {
    this.#members = members.filter((node) => node !== context.self.node).map((node) => context.address('leader', node));
    this.#turn = context.random.uint32() % Math.max(1, this.#members.length);
  }

  lead(command: Command): void {
    if (this.#forwardTarget !== undefined && this.#isClockKnown(this.#forwardTarget, command))
      return this.#give(command, this.#forwardTarget);
    this.#forwardTarget = undefined;
    this.#waiting.set(command.call, command);
    if (this.#waiting.size === 1) this.#greet();
  }

  giveUp(call: number): boolean {
    return this.#waiting.delete(call);
  }

  clockIs({ life, clock }: ClockReading): void {
    this.#clock = { life, clock, at: this.context.now() };
    if (this.#forwardTarget?.life === life) this.#forwardTarget.clock = this.#clock;
  }

  greeted({ life, guest }: ForwardHelloReply, address: Address): void {
    this.#asked = 0;
    if (this.#forwardTarget !== undefined) return;
    this.#forwardTarget = { address, life, guest, clock: this.#clock?.life === life ? this.#clock : undefined };
    for (const command of this.takeWaiting()) this.#give(command, this.#forwardTarget);
  }

  carried({ life, guest, call, outcomes }: ForwardResult): void {
    const carried = this.#carried.get(call);
    // Ignore a reply meant for an earlier incarnation of this node, or sent by a previous host.
    if (carried?.host.life !== life || carried.host.guest !== guest) return;
    this.#asked = 0;
    this.#carried.delete(call);
    const { command } = carried;
    // Copy the values, because they are views into the frame.
    this.calls.ended(
      command,
      outcomes.map(({ outcome, value }) => ({ outcome, value: value.slice() })),
    );
  }

  notCarried({ life, guest, call, isLost }: ForwardRefused): void {
    const carried = this.#carried.get(call);
    // A late reply from another host does not apply to the host that currently has the command.
    if (carried?.host.life !== life || carried.host.guest !== guest) return;
    this.#carried.delete(call);
    const { command, host } = carried;
    if (this.#forwardTarget === host) this.#forwardTarget = undefined;
    if (isLost) this.calls.unknown(command);
    else if (this.calls.awaitedUntil(command) > this.context.now()) this.#waiting.set(command.call, command);
    else this.calls.never(command);
  }

  /** Removes and returns the commands that have not been forwarded. The caller becomes responsible for them. */
  takeWaiting(): readonly Command[] {
    this.#drop();
    const commands = [...this.#waiting.values()];
    this.#waiting.clear();
    return commands;
  }

  /** Retransmits unanswered commands and greetings. */
  resend(): void {
    this.#drop();
    if (this.#carried.size > 0 && this.#asked++ >= MAX_RETRANSMISSIONS) this.#forwardTarget = undefined;
    for (const [call, given] of this.#carried) this.#carry(call, given);
    if (this.#forwardTarget === undefined && this.#waiting.size > 0) this.#greet();
  }

  /** Drops queries that no caller waits for. They would otherwise accumulate for as long as no host replies. */
  #drop(): void {
    for (const [call, command] of this.#waiting) if (this.calls.isPointless(command)) this.#waiting.delete(call);
    for (const [call, { command }] of this.#carried) if (this.calls.isPointless(command)) this.#carried.delete(call);
  }

  #greet(): void {
    const next = this.#members[this.#turn++ % this.#members.length];
    if (next !== undefined) this.effects.send(next, { kind: 'greet' });
  }

  /**
   * Forwards a command under a new call number. A delayed duplicate of `greeted` may give this incarnation the guest number of the previous
   * one. Each incarnation therefore uses different call numbers, so that it cannot mistake an earlier incarnation's outcome for its own.
   */
  #give(command: Command, host: ForwardTarget): void {
    const call = command.life + this.#given + 1;
    this.#given += command.payloads.length;
    const given = { command, host };
    this.#carried.set(call, given);
    this.#carry(call, given);
  }

  #carry(call: number, { command, host }: PendingForward): void {
    const { address, life, guest, clock } = host;
    // Queries need no deadline, because they change nothing however late they run.
    const until = clock && command.type === 'command' ? remoteDeadline(clock, this.calls.awaitedUntil(command)) : undefined;
    this.effects.send(address, { kind: 'carry', life, guest, floor: this.#floorOf(host), command: { ...command, call }, until });
  }

  /** Returns true if the reading of the host's clock is recent enough to express this command's deadline in that clock. */
  #isClockKnown({ clock }: ForwardTarget, command: Command): boolean {
    return clock === undefined || command.type !== 'command' || isFresh(clock, this.calls.awaitedUntil(command), this.context.now());
  }

  /** Returns the lowest call number whose outcome the host may still have to report. */
  #floorOf({ life, guest }: ForwardTarget): number {
    for (const [call, { host }] of this.#carried) if (host.life === life && host.guest === guest) return call;
    return 0;
  }
}
