import type { ObservableInput } from 'rxjs';
import type { Address } from './address.js';
import type { Message } from './envelope.js';
import { type MaybeInPieces, withPieces } from './pieces.js';

/**
 * What a role did or learned, for people and for checkers: `event` names it, the rest is plain data. `node.trace$` adds when and where it
 * happened: a `TracedEvent`.
 */
export interface TraceEvent {
  readonly event: string;
  readonly [detail: string]: unknown;
}

/** `node.trace$` tells these of every event: one has them for nothing else. */
type Untold = { readonly [Field in 'at' | 'node' | 'group' | 'role']?: undefined };

/** What an operator wants to hear of: a leader change, a catch-up, a refusal with its reason. Rare. */
export interface Notice {
  readonly event: string;
  readonly [detail: string]: unknown;
}

/** An action that an actor requests from its node. `Out`: the messages that the actor may send. */
export type Effect<Out extends Message = Message> =
  /** Leaves once everything this actor persisted before it is durable. */
  | { readonly effect: 'send'; readonly to: Address; readonly message: Out }
  /** Joins the node's log. At the next start the actor finds it in `recovered.records`. Once it is durable, the actor receives `then`, if given. */
  | { readonly effect: 'persist'; readonly record: Uint8Array; readonly then?: Out }
  /**
   * Replaces everything persisted before it, once durable; then the actor receives `then`. `state` is pulled little by little: see `Storage`. `after`: begins what
   * must have ended before, for a state that lies elsewhere.
   */
  | {
      readonly effect: 'checkpoint';
      readonly state: Iterable<Uint8Array>;
      readonly then: Out;
      readonly after?: () => ObservableInput<unknown>;
    }
  /**
   * Joins the node's log apart from what else the actor persists, and from what that needs: nothing that it sends waits for the record, and no
   * checkpoint replaces it. At the next start the actor finds it in `recovered.aside`; versions that do not set anything aside do not see it. Once it
   * is durable, the actor receives `then`.
   */
  | { readonly effect: 'setAside'; readonly record: Uint8Array; readonly then: Out }
  /** As `setAside`, but causes no write of its own: the record joins the node's next append, and is lost if there is none. */
  | { readonly effect: 'setAsideLazily'; readonly record: Uint8Array }
  /** Releases everything that was set aside. The records in `retain` replace it atomically; they are read as a checkpoint's state is. */
  | { readonly effect: 'clearAside'; readonly retain?: Iterable<Uint8Array> }
  /** After `delay` ms the actor receives `message`. A timer of the same name is replaced. */
  | { readonly effect: 'startTimer'; readonly name: string; readonly delay: number; readonly message: Out }
  | { readonly effect: 'stopTimer'; readonly name: string }
  /** Something an operator wants to hear of; appears on `node.events$`. */
  | { readonly effect: 'notify'; readonly notice: Notice }
  | { readonly effect: 'trace'; readonly event: TraceEvent };

/**
 * How a role's rules have effects: one method for each. Effects happen in the order of the calls. `Out`: the messages that the role may
 * send.
 */
export class Effects<Out extends Message = Message> {
  constructor(private readonly emit: (effect: Effect) => void) {}

  send(to: Address, message: Out): void {
    this.emit({ effect: 'send', to, message });
  }

  /**
   * `then`: what the role is told once the record is durable. A message that it sends itself does not wait for that. A record with large parts may be
   * in pieces: they are not copied, and nobody must change them.
   */
  persist(record: MaybeInPieces, then?: Out): void {
    if (record instanceof Uint8Array) this.emit({ effect: 'persist', record, ...(then && { then }) });
    else this.emit(withPieces({ effect: 'persist', ...(then && { then }) }, 'record', record));
  }

  /** A role of a protocol must wait for `then` before its next checkpoint. A user actor may omit it. */
  checkpoint(state: Iterable<Uint8Array>, then?: Out, after?: () => ObservableInput<unknown>): void {
    this.emit({ effect: 'checkpoint', state, then, ...(after && { after }) } as Effect);
  }

  /** For what can be had again, but not soon. */
  setAside(record: Uint8Array, then: Out): void {
    this.emit({ effect: 'setAside', record, then });
  }

  setAsideLazily(record: Uint8Array): void {
    this.emit({ effect: 'setAsideLazily', record });
  }

  clearAside(retain?: Iterable<Uint8Array>): void {
    this.emit({ effect: 'clearAside', ...(retain && { retain }) });
  }

  /** `delay` in ms. */
  startTimer(name: string, delay: number, message: Out): void {
    this.emit({ effect: 'startTimer', name, delay, message });
  }

  stopTimer(name: string): void {
    this.emit({ effect: 'stopTimer', name });
  }

  notify(notice: Notice): void {
    this.emit({ effect: 'notify', notice });
  }

  /** Call it only where `context.tracing` holds: an event that nobody reads must not be built. */
  trace(event: TraceEvent & Untold): void;
  /** @deprecated Give these fields other names: `node.trace$` puts its own in their place. */
  trace(event: TraceEvent): void;
  trace(event: TraceEvent): void {
    this.emit({ effect: 'trace', event });
  }
}
