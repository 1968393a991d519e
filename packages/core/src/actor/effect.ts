import type { ObservableInput } from 'rxjs';
import type { Address } from './address.js';
import { type BytesOrChunks, withChunks } from './byte-chunks.js';
import type { Message } from './envelope.js';

/**
 * Something that a role did or learned, for debugging and for checkers. `event` names it; the other fields are plain data. `node.trace$`
 * adds the time and location, which gives a `TracedEvent`.
 */
export interface TraceEvent {
  readonly event: string;
  readonly [detail: string]: unknown;
}

/** Reserved fields that `node.trace$` sets on every event. Roles must not use them. */
type ReservedTraceFields = { readonly [Field in 'at' | 'node' | 'group' | 'role']?: undefined };

/** An infrequent event for operators, such as a leader change, a catch-up, or a refusal with its reason. */
export interface Notice {
  readonly event: string;
  readonly [detail: string]: unknown;
}

/** An action that an actor requests from its node. `Out` is the type of the messages that the actor may send. */
export type Effect<Out extends Message = Message> =
  /** Sends a message once everything that this actor persisted before it is durable. */
  | {
      readonly effect: 'send';
      readonly to: Address;
      readonly message: Out;
      /** @internal Set if the message relies on none of the actor's writes. It then overtakes the messages that wait for them. */
      readonly bypassesDisk?: true;
    }
  /**
   * Appends a record to the node's log. At the next start the actor finds it in `recovered.records`. Once it is durable, the actor receives
   * `then`, if given.
   */
  | { readonly effect: 'persist'; readonly record: Uint8Array; readonly then?: Out }
  /**
   * Writes a checkpoint that, once durable, replaces everything persisted before it; the actor then receives `then`. `state` is read
   * incrementally (see `Storage`). For state stored elsewhere, `after` starts work that must complete before the checkpoint is written.
   */
  | {
      readonly effect: 'checkpoint';
      readonly state: Iterable<Uint8Array>;
      readonly then: Out;
      readonly after?: () => ObservableInput<unknown>;
    }
  /**
   * Appends a side record to the node's write-ahead log: unlike `persist`, it delays no message and survives checkpoints. The actor
   * receives `then` once it is durable, and finds it in `recovered.aside` at the next start. Releases without this effect do not see it.
   */
  | { readonly effect: 'setAside'; readonly record: Uint8Array; readonly then: Out }
  /**
   * Writes a side record (one that survives checkpoints) like `setAside`, but starts no disk write: the record joins the node's next
   * append, and is lost if there is none.
   */
  | {
      readonly effect: 'setAsideLazily';
      readonly record: Uint8Array;
      /** @internal Set if the record must survive a kill before the actor's later messages leave. Only the last such record does. */
      readonly survivesKill?: true;
      /** @internal Set if it must do so even if the running handler never returns. */
      readonly isUrgent?: boolean;
    }
  /**
   * Atomically deletes the actor's side records (those written with `setAside`), and stores those in `retain` instead, if any. `retain` is
   * read incrementally, like a checkpoint's state.
   */
  | { readonly effect: 'clearAside'; readonly retain?: Iterable<Uint8Array> }
  /** Delivers `message` to the actor after `delay` ms. Replaces a timer of the same name. */
  | { readonly effect: 'startTimer'; readonly name: string; readonly delay: number; readonly message: Out }
  | { readonly effect: 'stopTimer'; readonly name: string }
  /** Publishes a notice for operators on `node.events$`. */
  | { readonly effect: 'notify'; readonly notice: Notice }
  | { readonly effect: 'trace'; readonly event: TraceEvent };

/**
 * The interface through which a role emits effects, with one method per effect. Effects happen in call order. `Out` is the type of the
 * messages that the role may send.
 */
export class Effects<Out extends Message = Message> {
  constructor(private readonly emit: (effect: Effect) => void) {}

  send(to: Address, message: Out): void {
    this.emit({ effect: 'send', to, message });
  }

  /** @internal Sends a message that relies on none of the role's writes, without waiting for them. */
  sendBypassingDisk(to: Address, message: Out): void {
    this.emit({ effect: 'send', to, message, bypassesDisk: true });
  }

  /**
   * Persists a record, and delivers `then` to the role once it is durable. An ordinary message from the role to itself does not wait for
   * that. A large record may be given as chunks, which are not copied and must not be modified.
   */
  persist(record: BytesOrChunks, then?: Out): void {
    if (record instanceof Uint8Array) this.emit(then ? { effect: 'persist', record, then } : { effect: 'persist', record });
    else this.emit(withChunks({ effect: 'persist', ...(then && { then }) }, 'record', record));
  }

  /** Writes a checkpoint. A protocol role must wait for `then` before its next checkpoint. A user actor may omit it. */
  checkpoint(state: Iterable<Uint8Array>, then?: Out, after?: () => ObservableInput<unknown>): void {
    this.emit({ effect: 'checkpoint', state, then, ...(after && { after }) } as Effect);
  }

  /**
   * Persists a record without delaying the role's messages until it is durable, and delivers `then` once it is. Use it for data that can be
   * obtained again after a crash, but only slowly.
   */
  setAside(record: Uint8Array, then: Out): void {
    this.emit({ effect: 'setAside', record, then });
  }

  setAsideLazily(record: Uint8Array): void {
    this.emit({ effect: 'setAsideLazily', record });
  }

  /** @internal Like `setAsideLazily`, but the role's last such record survives a kill, before any later message leaves. */
  setAsideUnsynced(record: Uint8Array, isUrgent = false): void {
    this.emit({ effect: 'setAsideLazily', record, survivesKill: true, ...(isUrgent && { isUrgent }) });
  }

  clearAside(retain?: Iterable<Uint8Array>): void {
    this.emit({ effect: 'clearAside', ...(retain && { retain }) });
  }

  /** Delivers `message` to the role after `delay` ms. */
  startTimer(name: string, delay: number, message: Out): void {
    this.emit({ effect: 'startTimer', name, delay, message });
  }

  stopTimer(name: string): void {
    this.emit({ effect: 'stopTimer', name });
  }

  notify(notice: Notice): void {
    this.emit({ effect: 'notify', notice });
  }

  /** Emits a trace event. Call it only if `context.tracing` is true, so that unused events are not built. */
  trace(event: TraceEvent & ReservedTraceFields): void {
    this.emit({ effect: 'trace', event });
  }
}
