import { firstValueFrom, Observable, type SchedulerLike, type Subscriber } from 'rxjs';
import { isNodeName } from '../../actor/address.js';
import { inSubscriberContext } from '../../actor/async-context.js';
import type { Message } from '../../actor/envelope.js';
import { callDeadline } from '../../consensus/call-options.js';
import { brandClass } from '../../duplicate-package-support.js';
import { ConfigurationError, OverloadedError, RefusedError, SynodError } from '../../errors.js';
import { checkCallOptions } from '../../text/typo-detector.js';
import { type AskRejection, contentOf, type Delivery, deliveryOf, REPLY_PREFIX, type RouterMessage } from './messages.js';

/** Options that select which node's instance of a user actor receives a message. */
export interface SendOptions {
  /** The node whose instance receives the message. Default: this node. */
  readonly node?: string;
}

/** Options of a request to an actor. */
export interface AskOptions extends SendOptions {
  /** The time to wait for the reply, in ms. Default: 5,000. */
  readonly deadline?: number;
}

/** The interface from application code to a user actor, returned by `node.of(part)`. */
export interface ActorClient<In extends Message, Out extends Message> {
  /** Sends a message without waiting for a reply. Throws `RefusedError` or `StoppedError` if the message was not sent. */
  send(message: In, options?: SendOptions): void;
  /**
   * Sends a message, and resolves with the first message that the actor sends to the envelope's `from`. Rejects with `RefusedError` or
   * `StoppedError` if the actor did not receive the message, and with `AskError` if it may have.
   */
  ask(message: In, options?: AskOptions): Promise<Out>;
  /** Like `ask`, but sends the message on subscription. */
  ask$(message: In, options?: AskOptions): Observable<Out>;
}

/** An `ask` ended without a reply. The actor may have handled the message, or may still handle it. */
export class AskError extends SynodError {
  static {
    brandClass(AskError, 'AskError');
  }

  override readonly name = 'AskError';
}

/** The facilities of the node that `AskClient` needs to send application messages to user actors. */
export interface AskClientPort {
  readonly self: string;
  /** A value that differs at each start of the node, so that a late reply cannot match a request of a later start. */
  readonly incarnation: string;
  readonly scheduler: SchedulerLike;
  readonly maxFrameBytes: number;
  /** Queues a delivery for `node`. Throws `StoppedError` or `OverloadedError` if it was not queued. */
  send(node: string, delivery: Delivery): void;
}

interface PendingAsk {
  readonly subscriber: Subscriber<Message>;
  /** A description of the actor and node that the request was sent to, for error messages. */
  readonly target: string;
}

const MAX_PENDING_ASKS = 100_000;

/** Sends messages from application code to user actors, and matches replies to requests. */
export class AskClient {
  /** The pending requests, keyed by the role of their reply address. */
  readonly #pending = new Map<string, PendingAsk>();
  #sequence = 0;

  constructor(private readonly port: AskClientPort) {}

  clientOf(name: string): ActorClient<Message, Message> {
    return {
      send: (message, options) => this.#send(name, message, this.#nextReplyRole(), options),
      ask: (message, options) => firstValueFrom(this.#ask$(name, message, options)),
      ask$: (message, options) => inSubscriberContext(this.#ask$(name, message, options)),
    };
  }

  /** Settles the request that the message answers. Ignores late and duplicate replies. */
  receive(message: RouterMessage): void {
    const ask = this.#pending.get(message.toRole);
    if (ask === undefined) return;
    if (message.kind === 'rejection') return ask.subscriber.error(errorOf(message, ask.target));
    ask.subscriber.next(contentOf(message));
    ask.subscriber.complete();
  }

  /** Rejects all pending requests, because the node has stopped. `cause` is the node's failure, if it failed. */
  close(cause: Error | undefined): void {
    const ended = cause === undefined ? 'stopped' : `failed (${cause.message})`;
    for (const { subscriber, target } of this.#pending.values())
      subscriber.error(
        new AskError('ASK_INTERRUPTED', `this node ${ended} before ${target} replied; the message may have been handled`, { cause }),
      );
  }

  #ask$(name: string, message: Message, options?: AskOptions): Observable<Message> {
    return new Observable((subscriber) => {
      const timeoutMs = callDeadline(0, options?.deadline);
      if (this.#pending.size >= MAX_PENDING_ASKS) throw new OverloadedError(`${MAX_PENDING_ASKS} requests are waiting for actors`);
      const replyRole = this.#nextReplyRole();
      const target = `actor ${name} on node ${options?.node ?? this.port.self}`;
      this.#send(name, message, replyRole, options);
      this.#pending.set(replyRole, { subscriber, target });
      subscriber.add(() => this.#pending.delete(replyRole));
      const timeOut = (): void =>
        subscriber.error(
          new AskError(
            'ASK_TIMEOUT',
            `${target} did not reply within ${timeoutMs} ms; the message may have been handled. Check that the node is running, and that the actor sends a reply to the envelope's "from"`,
          ),
        );
      return timeoutMs === Number.POSITIVE_INFINITY ? undefined : this.port.scheduler.schedule(timeOut, timeoutMs);
    });
  }

  #send(name: string, message: Message, replyRole: string, options?: SendOptions): void {
    checkCallOptions(options, ['node', 'deadline']);
    const { node = this.port.self } = options ?? {};
    if (typeof node !== 'string' || !isNodeName(node))
      throw new ConfigurationError('BAD_OPTION', `node is ${JSON.stringify(node)}; pass the id of a node`);
    this.port.send(node, deliveryOf({ node: this.port.self, role: replyRole }, name, message, this.port.maxFrameBytes));
  }

  #nextReplyRole(): string {
    return `${REPLY_PREFIX}${this.port.incarnation}-${this.#sequence++}`;
  }
}

const errorOf = ({ reason, detail }: AskRejection, target: string): SynodError => {
  switch (reason) {
    case 'no such actor':
      return new RefusedError('NO_SUCH_ACTOR', `there is no ${target}; pass its part to startNode there`);
    case 'overloaded':
      return new OverloadedError(`too many messages are waiting for ${target} to restart`);
    case 'failed':
      return new AskError('ASK_FAILED', `${target} failed while it handled the message, and restarts: ${detail}`);
  }
};
