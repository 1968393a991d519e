import type { ActorContext, Address, CallOutcome, CallTooLate, Effects, Role } from '@synod/core/consensus';
import type { Command } from '../command.js';
import { isWithin } from '../instances.js';
import type {
  Accepted,
  Again,
  Answered,
  Carried,
  Carry,
  ClockIs,
  Decided,
  EPaxosMessage,
  Executed,
  Greet,
  Greeted,
  LeaderMessage,
  Led,
  Look,
  NotCarried,
  NotLed,
  PreAccepted,
  Promised,
  Recover,
  Refused,
  Skipped,
  Submit,
  Surveyed,
} from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { Ahead } from './ahead.js';
import { Attempts } from './attempts.js';
import { Calls } from './calls.js';
import { Guests } from './guests.js';
import { Hosts } from './hosts.js';
import { Reads } from './reads.js';

/**
 * The EPaxos command leader. It leads its own node's commands and commands forwarded by guests, and recovers stalled instances of other
 * nodes. (`RULES.md`)
 *
 * It keeps no durable state. It also runs on nodes outside the group, which act as guests.
 */
export class Leader implements Role<LeaderMessage> {
  readonly #isMember: boolean;
  readonly #life: number;
  readonly #attempts: Attempts;
  readonly #calls: Calls;
  readonly #hosts: Hosts;
  readonly #guests: Guests;
  readonly #reads: Reads;
  readonly #ahead: Ahead;
  /** The commands that this node leads, by instance, until they are executed. */
  readonly #led = new Map<number, Command>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    placement: Placement,
    private readonly options: EPaxosOptions,
  ) {
    const { members } = placement;
    this.#isMember = members.includes(context.self.node);
    this.#life = (context.random.uint32() % 2 ** 20) * 2 ** 32 + context.random.uint32();
    this.#attempts = new Attempts(context, effects, placement, options);
    this.#reads = new Reads(context, effects, placement, options.callers);
    this.#ahead = new Ahead(this.#life);
    const way = {
      lead: (command: Command) => this.#lead(command),
      isFull: () => this.#isFull,
      giveUp: (call: number) => this.#hosts.giveUp(call),
    };
    this.#calls = new Calls(context, effects, options, this.#life, way);
    this.#hosts = new Hosts(context, effects, members, this.#calls);
    this.#guests = new Guests(context, effects, this.#life, options.commandBytes, (command) => {
      if (context.tracing) effects.trace({ event: 'carry', command });
      this.#lead(command);
    });
  }

  start(): void {
    this.resend();
  }

  // ── calls of this node, and of guests ──────────────────────────────────────────────────────────────────────────────

  submit(message: Submit): void {
    this.#calls.waiting.submit(message);
  }

  flush(): void {
    this.#calls.flush();
  }

  again(message: Again): void {
    this.#calls.waiting.again(message);
  }

  tooLate(_: CallTooLate): void {
    this.#calls.waiting.tooLate();
  }

  /**
   * Serves a local read from this node's learner. Falls back to a regular query if this node is not a member, or has executed less than its
   * callers have seen.
   */
  look(message: Look): void {
    if (this.#isMember && !this.#ahead.isAhead) this.effects.send(this.context.address('learner'), message);
    else this.#calls.waiting.submit({ kind: 'submit', call: message.call });
  }

  greet(_: Greet, guest: Address): void {
    if (this.#isMember) this.#guests.greet(guest);
  }

  clockIs(message: ClockIs): void {
    this.#hosts.clockIs(message);
  }

  greeted(message: Greeted, host: Address): void {
    this.#hosts.greeted(message, host);
  }

  carry(message: Carry, guest: Address): void {
    if (!this.#isFull) this.#guests.carry(message, guest);
  }

  carried(message: Carried): void {
    this.#ahead.told();
    this.#hosts.carried(message);
  }

  notCarried(message: NotCarried): void {
    this.#hosts.notCarried(message);
  }

  // ── instances ──────────────────────────────────────────────────────────────────────────────────────────────────────

  led(message: Led): void {
    // An upgrade has no caller, and the acceptor retries it.
    if (message.command.type !== 'upgrade') this.#led.set(message.instance, message.command);
    this.#attempts.led(message);
  }

  notLed({ command }: NotLed): void {
    if (this.#isOwn(command)) this.#hosts.lead(command);
    else this.#guests.notLed(command, false);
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

  refused(message: Refused): void {
    this.#attempts.refused(message);
  }

  decided({ instance, isNoOp }: Decided): void {
    this.#attempts.decided(instance);
    const command = this.#led.get(instance);
    if (command === undefined || !isNoOp) return;
    this.#led.delete(instance);
    if (this.#isOwn(command)) this.#calls.lost(command);
    else this.#guests.leadAgain(command);
  }

  executed({ instance, command, outcomes }: Executed): void {
    if (!this.#led.delete(instance)) return;
    this.#tell(command, outcomes);
  }

  surveyed(message: Surveyed, from: Address): void {
    const read = this.#reads.surveyed(message, from);
    if (read !== undefined) this.effects.send(this.context.address('acceptor'), { kind: 'read', ...read });
  }

  answered({ command, outcomes }: Answered): void {
    this.#ahead.answered(command);
    this.#tell(command, outcomes);
  }

  skipped({ executed, beyond }: Skipped): void {
    this.#attempts.skipped(executed);
    for (const [instance, command] of this.#led) {
      if (!isWithin(instance, executed) && !beyond.includes(instance)) continue;
      this.#led.delete(instance);
      if (this.#isOwn(command)) this.#calls.unknown(command);
      else this.#guests.notLed(command, true);
    }
  }

  resend(): void {
    this.#attempts.resend();
    this.#reads.resend((command) => this.#isOwn(command) && !this.#ahead.isSurvey(command) && this.#calls.isPointless(command));
    const survey = this.#isMember ? this.#ahead.survey() : undefined;
    if (survey !== undefined) this.#reads.begin(survey);
    // This node may have gained its vote, so try to lead the waiting commands locally.
    if (this.#isMember) for (const command of this.#hosts.takeWaiting()) this.#lead(command);
    this.#hosts.resend();
    this.#calls.flush();
    this.context.gauges.open = this.#attempts.size;
    this.context.gauges.waiting = this.#calls.waiting.size;
    this.effects.startTimer('resend', this.options.retry, { kind: 'resend' });
  }

  /**
   * True if no further instance may start. The limit on calls is not enough: callers of queries can time out and retry while their
   * instances remain undecided.
   */
  get #isFull(): boolean {
    return this.#led.size >= this.options.callers || this.#attempts.isUnheard;
  }

  #isOwn({ life }: Command): boolean {
    return life === this.#life;
  }

  #lead(command: Command): void {
    if (!this.#isMember) this.#hosts.lead(command);
    else if (command.type === 'read') this.#reads.begin(command);
    else this.effects.send(this.context.address('acceptor'), { kind: 'lead', command });
  }

  #tell(command: Command, outcomes: readonly CallOutcome[]): void {
    if (this.#isOwn(command)) this.#calls.ended(command, outcomes);
    else this.#guests.ended(command, outcomes);
  }
}
