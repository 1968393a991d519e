import { randomHex } from 'synod';
import {
  type ActorContext,
  type Address,
  compareBallots,
  type Effects,
  NO_BALLOT,
  type QuorumSystem,
  type Role,
} from 'synod/core/consensus';
import type { Call, Outcome } from './call.ts';
import type { CoordinatorMessage, Held, RegisterMessage, Stored, Submit, Tag, Tagged, Timer } from './messages.ts';
import type { AtomicRegisterOptions } from './options.ts';

interface Operation {
  readonly name: string;
  readonly call: Call;
  /** `query` asks a quorum for the newest value; `store` writes a value to a quorum. */
  phase: 'query' | 'store';
  /** In `query`, the newest value received so far; in `store`, the value being stored. */
  newest: Tagged;
  /** The acceptors that have replied in this phase, with their tags. */
  readonly replies: Map<string, Tag>;
}

const NO_VALUE: Tagged = { tag: NO_BALLOT, value: new Uint8Array(0) };

/**
 * Runs each call in two phases: asks a quorum for the newest value, then stores the written or read value at a quorum. It has no
 * durable state, so it may run on nodes outside the topology. (Attiya, Bar-Noy and Dolev, Sharing
 * Memory Robustly in Message-Passing Systems, 1995; with many writers: Lynch and Shvartsman, 1997)
 */
export class Coordinator implements Role<CoordinatorMessage> {
  readonly #operations = new Map<string, Operation>();
  /** Unique to this incarnation, so that no other writer uses its tags, and late replies to an earlier incarnation are recognized. */
  readonly #incarnation: string;
  readonly #acceptors: readonly Address[];
  #count = 0;
  /** The highest counter used so far: two concurrent writes must not share a tag. */
  #highestRound = 0;
  private readonly context: ActorContext;
  private readonly effects: Effects<RegisterMessage>;
  private readonly quorum: QuorumSystem;
  private readonly options: AtomicRegisterOptions;

  constructor(context: ActorContext, effects: Effects<RegisterMessage>, quorum: QuorumSystem, options: AtomicRegisterOptions) {
    this.context = context;
    this.effects = effects;
    this.quorum = quorum;
    this.options = options;
    this.#incarnation = `${context.self.node}.${randomHex(context.random, 8)}`;
    this.#acceptors = quorum.members.map((node) => context.address('acceptor', node));
  }

  submit({ call }: Submit): void {
    if (this.#operations.size >= this.options.callers) return this.#settle(call, { outcome: 'overloaded' });
    const name = `${this.#incarnation}/${++this.#count}`;
    const operation: Operation = { name, call, phase: 'query', newest: NO_VALUE, replies: new Map() };
    this.#operations.set(name, operation);
    this.effects.startTimer(`${name} deadline`, Math.max(0, call.deadline - this.context.now()), { kind: 'timeout', operation: name });
    if ('retry' in call.request) return this.#store(operation, call.request.retry);
    if (this.context.tracing) this.effects.trace({ event: 'begin', operation: name, writes: 'write' in call.request });
    this.#send(operation);
  }

  held({ operation: name, tag, value }: Held, { node }: Address): void {
    const operation = this.#operations.get(name);
    if (operation?.phase !== 'query') return;
    const { call, replies } = operation;
    replies.set(node, tag);
    // Copy the bytes, because the message is a view of a frame.
    if (compareBallots(tag, operation.newest.tag) > 0) operation.newest = { tag, value: value.slice() };
    if (!this.quorum.isPhase1(new Set(replies.keys()))) return;
    if ('write' in call.request) {
      this.#highestRound = Math.max(this.#highestRound, operation.newest.tag.round) + 1;
      return this.#store(operation, { tag: { round: this.#highestRound, node: this.#incarnation }, value: call.request.write });
    }
    // Every later query finds a value that a quorum holds. A later read might miss any other value, so it is written back first.
    if (this.quorum.isPhase2(holders(operation))) this.#done(operation);
    else this.#store(operation, operation.newest);
  }

  stored({ operation: name }: Stored, { node }: Address): void {
    const operation = this.#operations.get(name);
    if (operation?.phase !== 'store') return;
    operation.replies.set(node, operation.newest.tag);
    if (this.quorum.isPhase2(holders(operation))) this.#done(operation);
  }

  resend({ operation: name }: Timer): void {
    const operation = this.#operations.get(name);
    if (operation !== undefined) this.#send(operation);
  }

  timeout({ operation: name }: Timer): void {
    const operation = this.#operations.get(name);
    if (operation === undefined) return;
    const { call, phase, newest } = operation;
    // A read changes nothing, and a write in its query phase has not stored anything yet.
    const refused = phase === 'query' || 'read' in call.request;
    this.#end(operation, refused ? { outcome: 'refused' } : { outcome: 'unknown', sent: newest });
  }

  #store(operation: Operation, newest: Tagged): void {
    Object.assign(operation, { phase: 'store', newest });
    operation.replies.clear();
    const { name, call } = operation;
    if (this.context.tracing && 'read' in call.request) this.effects.trace({ event: 'write back', operation: name, tag: newest.tag });
    this.#send(operation);
  }

  /** Sends the request to the acceptors that have not replied in this phase, and schedules a resend. */
  #send({ name, phase, newest, replies }: Operation): void {
    for (const acceptor of this.#acceptors)
      if (!replies.has(acceptor.node))
        this.effects.send(acceptor, phase === 'query' ? { kind: 'query', operation: name } : { kind: 'store', operation: name, ...newest });
    this.effects.startTimer(name, this.options.retry, { kind: 'resend', operation: name });
  }

  #done(operation: Operation): void {
    const { name, newest } = operation;
    if (this.context.tracing) this.effects.trace({ event: 'end', operation: name, tag: newest.tag });
    this.#end(operation, { outcome: 'done', held: newest });
  }

  #end({ name, call }: Operation, outcome: Outcome): void {
    this.#operations.delete(name);
    this.effects.stopTimer(name);
    this.effects.stopTimer(`${name} deadline`);
    this.#settle(call, outcome);
  }

  #settle(call: Call, outcome: Outcome): void {
    this.context.gauges.callers = this.#operations.size;
    this.effects.send(this.context.address('client'), { kind: 'settled', call, outcome });
  }
}

/** The acceptors that reported the newest value in this phase. */
const holders = ({ newest, replies }: Operation): ReadonlySet<string> =>
  new Set([...replies].filter(([, tag]) => compareBallots(tag, newest.tag) === 0).map(([node]) => node));
