import type { ActorContext, Address, CallOutcome, Effects } from '@synod/core/consensus';
import { clockNow, withinBytes } from '@synod/core/internal';
import { type Command, withCopiedPayloads } from '../command.js';
import type { EPaxosMessage, ForwardCommand } from '../messages.js';

interface ForwardedBatch {
  /** Number of calls in the batch. */
  readonly calls: number;
  /** The time on this node's clock, in ms, after which the batch's callers stop waiting. The batch is not started after that. */
  until?: number | undefined;
  /** The outcomes of the calls, once known. */
  outcomes?: readonly CallOutcome[];
  /**
   * Set once this node has refused the forwarded command: `lost` if it may have been executed, `declined` if not. It is then never proposed
   * here again, since it may already have run, or its sender may have forwarded it elsewhere.
   */
  refused?: 'declined' | 'lost';
}

interface ForwardingNode {
  readonly address: Address;
  /**
   * The id of the forwarding node's process run, taken from its first command. Later commands must match it, because a duplicated
   * `ForwardHelloReply` can give a restarted node the same sender id as its previous run.
   */
  incarnation?: number;
  /** True if the forwarding node runs a version that sends deadlines, and so understands `ClockReading` messages. */
  sendsDeadlines?: boolean;
  /** The forwarding node knows the outcomes of all calls numbered below this, so they need not be kept. */
  floor: number;
  /** The batches that the node has forwarded, by the number of their first call. */
  readonly commands: Map<number, ForwardedBatch>;
}

/**
 * Max number of nodes whose forwarded commands this leader tracks. Beyond it the least recently active node is forgotten, and its
 * unfinished commands end with an unknown outcome.
 */
const MAX_FORWARDING_NODES = 1000;
/** Max total size in bytes of the outcomes that are kept to answer retransmissions of forwarded commands. */
const MAX_OUTCOME_BYTES = 64 * 1024 * 1024;

const sizeOf = ({ outcomes = [] }: ForwardedBatch): number => outcomes.reduce((sum, { value }) => sum + value.length, 0);

/** Host side of command forwarding: leads commands on behalf of forwarders, which are nodes that cannot lead their own. */
export class ForwardedCommandHandler {
  readonly #forwarders = new Map<number, ForwardingNode>();
  /**
   * Maps each unfinished forwarded command to the number of the node that waits for it. The key is that node's incarnation and the
   * call number.
   */
  readonly #open = new Map<string, number>();
  #lastForwarderNumber = 0;
  /** Total size in bytes of the retained outcomes. */
  #outcomeBytes = 0;

  /** `incarnation` identifies this leader's run. `resultBytes` is the max size of a reply. */
  constructor(
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly effects: Effects<EPaxosMessage>,
    private readonly incarnation: number,
    private readonly resultBytes: number,
    private readonly lead: (command: Command) => void,
  ) {}

  onHello(address: Address): void {
    const forwarderId = ++this.#lastForwarderNumber;
    this.#forwarders.set(forwarderId, { address, floor: 0, commands: new Map() });
    this.#evictIdleForwarders();
    this.#sendClock(address);
    this.effects.send(address, { kind: 'greeted', incarnation: this.incarnation, forwarderId });
  }

  onForward({ incarnation, forwarderId: number, floor, command, until }: ForwardCommand, address: Address): void {
    // Accept the command only if it is addressed to this run of the leader, which cannot know what an earlier run has proposed.
    // Spec rule "begin: in the life that the request names"
    const forwarder = incarnation === this.incarnation ? this.#forwarders.get(number) : undefined;
    if (forwarder === undefined || (forwarder.incarnation ??= command.incarnation) !== command.incarnation)
      return this.effects.send(address, { kind: 'notCarried', incarnation, forwarderId: number, call: command.call, isLost: true });
    // Reinsert the forwarder at the end, so that less recently active forwarders are evicted first.
    this.#forwarders.delete(number);
    this.#forwarders.set(number, forwarder);
    // Never lower the call number below which outcomes may be discarded: a delayed duplicate carries an older one.
    forwarder.floor = Math.max(forwarder.floor, floor);
    forwarder.sendsDeadlines ||= until !== undefined;
    for (const [call, batch] of forwarder.commands) if (call + batch.calls <= forwarder.floor) this.#drop(forwarder, call, batch);
    const { call, payloads } = command;
    if (call + payloads.length <= forwarder.floor) return;
    const batch = forwarder.commands.get(call);
    if (batch?.outcomes !== undefined) return this.#sendResult(forwarder, number, call, batch.outcomes);
    if (batch?.refused !== undefined) return this.#refuse(forwarder, number, call, batch.refused);
    if (batch !== undefined) {
      // Keep the latest deadline: a caller may be waiting again, and a delayed duplicate carries an older deadline.
      if (until !== undefined) batch.until = Math.max(until, batch.until ?? until);
      return;
    }
    forwarder.commands.set(call, { calls: payloads.length, until });
    this.#open.set(commandKey(command), number);
    this.proposeOrRefuse(withCopiedPayloads(command));
  }

  /**
   * Proposes a forwarded command, or refuses it if its deadline has passed. Call it only for a command that has no instance yet, or whose
   * instance was decided as a no-op.
   */
  proposeOrRefuse(command: Command): void {
    const until = this.#forwarders.get(this.#open.get(commandKey(command)) ?? 0)?.commands.get(command.call)?.until;
    // Never propose a command after its deadline, which is given on this node's clock.
    // Spec rule "begin: until the moment that it names, by its own clock"
    if (until !== undefined && until <= this.context.now()) this.onAssignRefused(command, false);
    else this.lead(command);
  }

  onCommandEnded(command: Command, outcomes: readonly CallOutcome[]): void {
    const number = this.#removeOpen(command);
    const forwarder = this.#forwarders.get(number);
    if (forwarder === undefined) return;
    const limited = withinBytes(outcomes, this.resultBytes);
    const batch = { calls: limited.length, outcomes: limited };
    forwarder.commands.set(command.call, batch);
    this.#sendResult(forwarder, number, command.call, limited);
    this.#outcomeBytes += sizeOf(batch);
    this.#evictIdleForwarders();
  }

  /**
   * Forgets the least recently active forwarding nodes, until their number and the size of their outcomes are within the limits.
   */
  #evictIdleForwarders(): void {
    for (const [number, forwarder] of this.#forwarders) {
      if (this.#forwarders.size <= MAX_FORWARDING_NODES && this.#outcomeBytes <= MAX_OUTCOME_BYTES) return;
      for (const [call, batch] of forwarder.commands) this.#drop(forwarder, call, batch);
      this.#forwarders.delete(number);
    }
  }

  #drop({ commands }: ForwardingNode, call: number, batch: ForwardedBatch): void {
    this.#outcomeBytes -= sizeOf(batch);
    commands.delete(call);
  }

  /**
   * Notifies the node that forwarded a command that this node will not propose it. With `isLost`, the command may have been executed.
   * Otherwise it was not, and never will be through this node.
   */
  onAssignRefused(command: Command, isLost: boolean): void {
    const number = this.#removeOpen(command);
    const forwarder = this.#forwarders.get(number);
    if (forwarder === undefined) return;
    const { call, payloads } = command;
    const refused = isLost ? 'lost' : 'declined';
    forwarder.commands.set(call, { calls: payloads.length, refused });
    this.#refuse(forwarder, number, call, refused);
  }

  /** Stops tracking a forwarded command as unfinished. Returns the number of the node that forwarded it, or 0 if there is none. */
  #removeOpen(command: Command): number {
    const number = this.#open.get(commandKey(command)) ?? 0;
    this.#open.delete(commandKey(command));
    return number;
  }

  #refuse({ address }: ForwardingNode, forwarderId: number, call: number, refused: 'declined' | 'lost'): void {
    this.effects.send(address, { kind: 'notCarried', incarnation: this.incarnation, forwarderId, call, isLost: refused === 'lost' });
  }

  #sendClock(address: Address): void {
    this.effects.send(address, { kind: 'clockIs', incarnation: this.incarnation, clock: clockNow(this.context) });
  }

  #sendResult({ address, sendsDeadlines }: ForwardingNode, forwarderId: number, call: number, outcomes: readonly CallOutcome[]): void {
    if (sendsDeadlines) this.#sendClock(address);
    this.effects.send(address, { kind: 'carried', incarnation: this.incarnation, forwarderId, call, outcomes });
  }
}

const commandKey = ({ incarnation, call }: Command): string => `${incarnation} ${call}`;
