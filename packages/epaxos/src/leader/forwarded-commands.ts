import { type ActorContext, type Address, type CallOutcome, clockNow, type Effects, withinBytes } from '@synod/core/consensus';
import { type Command, withCopiedPayloads } from '../command.js';
import type { EPaxosMessage, Forward } from '../messages.js';

interface ForwardedBatch {
  /** Number of calls in the batch. */
  readonly calls: number;
  /** The deadline of the batch's callers. */
  until?: number | undefined;
  /** The outcomes of the calls, once known. */
  outcomes?: readonly CallOutcome[];
  /**
   * Set once the guest was notified that this node does not have the command. It is then never led here again: it may already have been
   * led, or the guest may have forwarded it to another host.
   */
  refused?: 'declined' | 'lost';
}

interface ForwardingNode {
  readonly address: Address;
  /**
   * The incarnation of the guest's leader, set by its first command. The next incarnation may obtain the same guest number, from a delayed
   * duplicate of `greeted`.
   */
  life?: number;
  /** True if the guest runs a version that sends deadlines and understands `clockIs`. */
  namesMoments?: boolean;
  /** The guest knows the outcomes of all calls numbered below this. */
  floor: number;
  /** The guest's commands, by the number of their first call. */
  readonly commands: Map<number, ForwardedBatch>;
}

/** Max number of guests to remember. The least recently active are evicted, and their open commands get an unknown outcome. */
const MAX_FORWARDING_NODES = 1000;
/** Max total size in bytes of the outcomes kept for guests. */
const MAX_OUTCOME_BYTES = 64 * 1024 * 1024;

const sizeOf = ({ outcomes = [] }: ForwardedBatch): number => outcomes.reduce((sum, { value }) => sum + value.length, 0);

/** Host side of command forwarding: leads commands on behalf of guests, which are nodes that cannot lead their own. */
export class ForwardedCommands {
  readonly #guests = new Map<number, ForwardingNode>();
  /** The number of the guest that waits for each open command, keyed by the guest's incarnation and the call number. */
  readonly #open = new Map<string, number>();
  #count = 0;
  /** Total size in bytes of the retained outcomes. */
  #bytes = 0;

  /** `life` identifies this leader's incarnation. `resultBytes` is the max size of a reply. */
  constructor(
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly effects: Effects<EPaxosMessage>,
    private readonly life: number,
    private readonly resultBytes: number,
    private readonly lead: (command: Command) => void,
  ) {}

  greet(address: Address): void {
    const guest = ++this.#count;
    this.#guests.set(guest, { address, floor: 0, commands: new Map() });
    this.#forgetSilent();
    this.#tellClock(address);
    this.effects.send(address, { kind: 'greeted', life: this.life, guest });
  }

  carry({ life, guest: number, floor, command, until }: Forward, address: Address): void {
    // begin: in the life that the request names
    const guest = life === this.life ? this.#guests.get(number) : undefined;
    if (guest === undefined || (guest.life ??= command.life) !== command.life)
      return this.effects.send(address, { kind: 'notCarried', life, guest: number, call: command.call, isLost: true });
    // Reinsert the guest at the end, so that less recently active guests are evicted first.
    this.#guests.delete(number);
    this.#guests.set(number, guest);
    // A delayed duplicate carries an older floor.
    guest.floor = Math.max(guest.floor, floor);
    guest.namesMoments ||= until !== undefined;
    for (const [call, taken] of guest.commands) if (call + taken.calls <= guest.floor) this.#drop(guest, call, taken);
    const { call, payloads } = command;
    if (call + payloads.length <= guest.floor) return;
    const taken = guest.commands.get(call);
    if (taken?.outcomes !== undefined) return this.#tell(guest, number, call, taken.outcomes);
    if (taken?.refused !== undefined) return this.#refuse(guest, number, call, taken.refused);
    if (taken !== undefined) {
      // Keep the latest deadline: a caller may be waiting again, and a delayed duplicate carries an older deadline.
      if (until !== undefined) taken.until = Math.max(until, taken.until ?? until);
      return;
    }
    guest.commands.set(call, { calls: payloads.length, until });
    this.#open.set(nameOf(command), number);
    this.leadAgain(withCopiedPayloads(command));
  }

  /** Leads a guest's command unless its deadline has passed. The command has no instance, or one that was decided as a no-op. */
  leadAgain(command: Command): void {
    const until = this.#guests.get(this.#open.get(nameOf(command)) ?? 0)?.commands.get(command.call)?.until;
    // begin: until the moment that it names, by its own clock
    if (until !== undefined && until <= this.context.now()) this.notLed(command, false);
    else this.lead(command);
  }

  ended(command: Command, outcomes: readonly CallOutcome[]): void {
    const number = this.#take(command);
    const guest = this.#guests.get(number);
    if (guest === undefined) return;
    const told = withinBytes(outcomes, this.resultBytes);
    const taken = { calls: told.length, outcomes: told };
    guest.commands.set(command.call, taken);
    this.#tell(guest, number, command.call, told);
    this.#bytes += sizeOf(taken);
    this.#forgetSilent();
  }

  /** Evicts the least recently active guests while a limit is exceeded. */
  #forgetSilent(): void {
    for (const [number, guest] of this.#guests) {
      if (this.#guests.size <= MAX_FORWARDING_NODES && this.#bytes <= MAX_OUTCOME_BYTES) return;
      for (const [call, taken] of guest.commands) this.#drop(guest, call, taken);
      this.#guests.delete(number);
    }
  }

  #drop({ commands }: ForwardingNode, call: number, taken: ForwardedBatch): void {
    this.#bytes -= sizeOf(taken);
    commands.delete(call);
  }

  /**
   * Notifies the guest that this node will not lead its command. With `isLost`, the command may have been executed. Otherwise it was not,
   * and never will be through this host.
   */
  notLed(command: Command, isLost: boolean): void {
    const number = this.#take(command);
    const guest = this.#guests.get(number);
    if (guest === undefined) return;
    const { call, payloads } = command;
    const refused = isLost ? 'lost' : 'declined';
    guest.commands.set(call, { calls: payloads.length, refused });
    this.#refuse(guest, number, call, refused);
  }

  /** Removes the command from the open ones, and returns the number of its guest, or 0 if there is none. */
  #take(command: Command): number {
    const number = this.#open.get(nameOf(command)) ?? 0;
    this.#open.delete(nameOf(command));
    return number;
  }

  #refuse({ address }: ForwardingNode, guest: number, call: number, refused: 'declined' | 'lost'): void {
    this.effects.send(address, { kind: 'notCarried', life: this.life, guest, call, isLost: refused === 'lost' });
  }

  #tellClock(address: Address): void {
    this.effects.send(address, { kind: 'clockIs', life: this.life, clock: clockNow(this.context) });
  }

  #tell({ address, namesMoments }: ForwardingNode, guest: number, call: number, outcomes: readonly CallOutcome[]): void {
    if (namesMoments) this.#tellClock(address);
    this.effects.send(address, { kind: 'carried', life: this.life, guest, call, outcomes });
  }
}

const nameOf = ({ life, call }: Command): string => `${life} ${call}`;
