import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import type { Command } from '../command.js';
import { emptyPrefixes, type Prefixes, union } from '../instance-numbering.js';
import type { DependencyReply, EPaxosMessage } from '../messages.js';
import { majorityOf, type Placement } from '../placement.js';

interface Read {
  readonly command: Command;
  /** The members that have replied. */
  readonly replied: Set<string>;
  /**
   * The instances that must be executed before the read is answered: those that touch its keys, merged from the acceptors' replies so far.
   */
  dependencies: Prefixes;
}

/**
 * Quorum reads, which need no instance because each touches one key. Every command that was acknowledged or read earlier is decided, so any
 * majority includes a member that knows of it. Once these commands are executed here, this node may answer.
 *
 * A query of several keys needs an instance, or two such queries could observe two non-interfering commands in different orders.
 * (`RULES.md`)
 */
export class QuorumReads {
  readonly #reads = new Map<string, Read>();
  readonly #acceptors: readonly Address[];

  /** `maxInFlight` is the max number of reads in flight. Beyond it the oldest are dropped, since their callers have timed out. */
  constructor(
    context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    private readonly placement: Placement,
    private readonly maxInFlight: number,
  ) {
    this.#acceptors = placement.members.map((node) => context.address('acceptor', node));
  }

  start(command: Command): void {
    const read: Read = { command, replied: new Set(), dependencies: emptyPrefixes(this.placement.members.length) };
    this.#reads.set(readKey(command), read);
    const [oldest] = this.#reads.keys();
    if (this.#reads.size > this.maxInFlight && oldest !== undefined) this.#reads.delete(oldest);
    this.#sendQuery(read);
  }

  /** Records an acceptor's reply. Once a majority has replied, returns the read with the instances that must be executed before it. */
  onReply({ incarnation, call, dependencies }: DependencyReply, { node }: Address): Omit<Read, 'replied'> | undefined {
    const key = readKey({ incarnation, call });
    const read = this.#reads.get(key);
    if (read === undefined) return undefined;
    read.replied.add(node);
    read.dependencies = union(read.dependencies, dependencies);
    if (read.replied.size < majorityOf(this.placement.members.length)) return undefined;
    this.#reads.delete(key);
    return read;
  }

  /** Retransmits to the acceptors that have not replied. Drops the reads for which `isAbandoned` reports that no caller is waiting. */
  resend(isAbandoned: (command: Command) => boolean): void {
    for (const [key, read] of this.#reads)
      if (isAbandoned(read.command)) this.#reads.delete(key);
      else this.#sendQuery(read);
  }

  #sendQuery({ command: { incarnation, call, classes }, replied }: Read): void {
    for (const acceptor of this.#acceptors)
      if (!replied.has(acceptor.node)) this.effects.send(acceptor, { kind: 'survey', incarnation, call, classes });
  }
}

const readKey = ({ incarnation, call }: Pick<Command, 'incarnation' | 'call'>): string => `${incarnation} ${call}`;
