import { type Observable, Subject } from 'rxjs';
import type { Address } from './address.js';
import type { TraceEvent } from './effect.js';
import type { Envelope } from './envelope.js';
import { TraceSampler } from './trace-sampler.js';

/**
 * The level of detail of `node.trace$`.
 * - `off`: nothing, and no events are built.
 * - `rules`: the events that roles trace themselves, such as a promise or a vote.
 * - `samples`: like `rules`, but a busy node traces only a sample of commands, to keep the cost low.
 * - `messages`: all of `rules`, plus every message and record.
 */
export type Tracing = 'off' | 'samples' | 'rules' | 'messages';

export const TRACING_LEVELS: readonly Tracing[] = ['off', 'samples', 'rules', 'messages'];

/**
 * A traced event: plain data, identical on a real node and in a simulation. An event traced by a role also has its own fields. The level
 * `messages` adds these events:
 * - `send`: `message` from `role` was released to `to`, and is binding from now on. If `awaited` is set, it was held until all records
 *   below that position were durable. An actor's message to itself, such as a timer's, is traced only on delivery.
 * - `deliver`: `role` takes `message`, sent by `from`, from its mailbox.
 * - `drop`: a `message` was lost, for a `reason`. With `to`, `role` was the sender; with `from`, `role` was the recipient. Without
 *   `message`, this node could not read a frame.
 * - `persist`: `role` gave `record` to the journal, at `position`.
 * - `durable`: an append completed. `records` is its record count, and everything `below` this position is durable.
 *
 * Roles must not use these names for their own events.
 */
export interface TracedEvent extends TraceEvent {
  /** Time in ms on the node's monotonic clock or, in a simulated world's trace, since the world started. */
  readonly at: number;
  /** The node's name, or `*` for all nodes of a simulated world. */
  readonly node: string;
  readonly group?: string;
  readonly role?: string;
}

const MESSAGE_EVENTS: ReadonlySet<string> = new Set(['send', 'deliver', 'drop', 'persist', 'durable']);

/** Returns true if the event is traced only at the level `messages`. */
export const isMessageEvent = ({ event }: TraceEvent): boolean => MESSAGE_EVENTS.has(event);

/** Builds the events of a node's trace. Check `messages` before calling the methods for messages and records. */
export class Tracer {
  readonly rules: boolean;
  readonly messages: boolean;
  /**
   * The sampler that picks which high-frequency events to trace. Set only at the tracing level `samples`, which traces a fraction of them.
   */
  readonly sampling: TraceSampler | undefined;
  readonly #events$ = new Subject<TracedEvent>();
  readonly events$: Observable<TracedEvent> = this.#events$;

  constructor(
    private readonly node: string,
    readonly level: Tracing,
    private readonly now: () => number,
  ) {
    this.rules = level !== 'off';
    this.messages = level === 'messages';
    this.sampling = level === 'samples' ? new TraceSampler(now) : undefined;
  }

  /** Publishes a protocol event that a role reported, such as a promise or a vote, after adding the time and the role's address. */
  protocolEvent({ group, role }: Address, event: TraceEvent): void {
    if (!this.rules) return;
    // Add the fields to the event in place, which is safe because the role built it only for this call. A copy would cost more than the
    // rest of tracing it.
    const traced = event as { -readonly [Field in keyof TracedEvent]: TracedEvent[Field] };
    traced.at = this.now();
    traced.node = this.node;
    traced.group = group;
    traced.role = role;
    this.#events$.next(traced);
  }

  send({ from: { group, role }, to, message }: Envelope, awaited?: number): void {
    const event = { at: this.now(), node: this.node, event: 'send', group, role, to, message };
    this.#events$.next(awaited === undefined ? event : { ...event, awaited });
  }

  deliver({ from, to: { group, role }, message }: Envelope): void {
    this.#events$.next({ at: this.now(), node: this.node, event: 'deliver', group, role, from, message });
  }

  drop({ from, to, message }: Envelope, reason: string): void {
    const local = from.node === this.node ? from : to;
    const other = local === from ? { to } : { from };
    const { group, role } = local;
    this.#events$.next({ at: this.now(), node: this.node, event: 'drop', group, role, ...other, message, reason });
  }

  /** Traces a dropped frame that is addressed to another node or is unreadable. */
  dropFrame(reason: string): void {
    this.#events$.next({ at: this.now(), node: this.node, event: 'drop', reason });
  }

  persist({ group, role }: Address, position: number, record: Uint8Array): void {
    this.#events$.next({ at: this.now(), node: this.node, event: 'persist', group, role, position, record });
  }

  durable(below: number, records: number): void {
    this.#events$.next({ at: this.now(), node: this.node, event: 'durable', below, records });
  }

  /** Emits an event from another thread of this node. */
  relay(event: TracedEvent): void {
    this.#events$.next(event);
  }

  end(): void {
    this.#events$.complete();
  }
}
