import type { NatsConnection, NatsMessage } from '@synod/transport-nats';

/** The bytes that the protocol adds to a message, besides its subjects. */
const OVERHEAD_BYTES = 20;
const BYTES_PER_MS_PER_MBIT = 125;

/** The link between a client and the server. It may change at any time. */
export interface LinkSettings {
  upMbitPerSecond: number;
  downMbitPerSecond: number;
  /** The delay in each direction. */
  delayMs: number;
}

/** One direction of a link. It keeps the order of messages, and buffers any amount. */
class Pipe {
  #freeAt = 0;
  readonly #arrivals: (() => void)[] = [];

  carry(bytes: number, mbitPerSecond: number, delayMs: number, onArrival: () => void): void {
    const now = performance.now();
    this.#freeAt = Math.max(this.#freeAt, now) + (bytes + OVERHEAD_BYTES) / (mbitPerSecond * BYTES_PER_MS_PER_MBIT);
    this.#arrivals.push(onArrival);
    setTimeout(() => this.#arrivals.shift()!(), Math.floor(this.#freeAt + delayMs - now));
  }
}

interface Subscriber {
  readonly subject: string;
  deliver(message: NatsMessage): void;
}

const sizeOf = (subject: string, { data, reply = '' }: NatsMessage): number => subject.length + reply.length + data.length;

/** A NATS server whose links have a limited bandwidth. It needs only `setTimeout` and `performance.now`, so it runs on fake timers. */
export class SimulatedServer {
  /** The messages that have reached the server. */
  readonly published: { readonly subject: string; readonly bytes: number; readonly reply: string | undefined }[] = [];
  /** Returns true for the subjects whose messages the server discards. */
  denies = (_subject: string): boolean => false;
  readonly #subscribers = new Set<Subscriber>();

  connect(link: LinkSettings): NatsConnection {
    const [uplink, downlink] = [new Pipe(), new Pipe()];
    const up = (bytes: number, onArrival: () => void): void => uplink.carry(bytes, link.upMbitPerSecond, link.delayMs, onArrival);
    const down = (bytes: number, onArrival: () => void): void => downlink.carry(bytes, link.downMbitPerSecond, link.delayMs, onArrival);
    const flush = (): Promise<void> => new Promise((resolve) => up(0, () => down(0, resolve)));
    const publish = (subject: string, message: NatsMessage, onUndelivered?: () => void): void =>
      up(sizeOf(subject, message), () => this.#route(subject, message) || onUndelivered?.());
    const subscribe: NatsConnection['subscribe'] = (subject, { callback }) => {
      let isOpen = true;
      const subscriber: Subscriber = {
        subject,
        deliver: (message) => down(sizeOf(subject, message), () => isOpen && callback(null, message)),
      };
      up(subject.length, () => this.#subscribers.add(subscriber));
      const unsubscribe = (): void => {
        isOpen = false;
        up(0, () => this.#subscribers.delete(subscriber));
      };
      return { unsubscribe, drain: async () => unsubscribe() };
    };
    const never = new Promise<never>(() => {});
    return {
      info: { max_payload: 1024 * 1024 },
      publish: (subject, data, options) => publish(subject, { data: data.slice(), ...options }),
      subscribe,
      flush,
      request: (subject, data, { timeout, reply }) => {
        const { promise, resolve, reject } = Promise.withResolvers<NatsMessage>();
        const subscription = subscribe(reply, { callback: (_, message) => resolve(message) });
        const timer = setTimeout(() => reject(new Error('timeout')), timeout);
        publish(subject, { data, reply }, () => down(0, () => reject(new Error('no responders'))));
        return promise.finally(() => {
          clearTimeout(timer);
          subscription.unsubscribe();
        });
      },
      status: () => ({ [Symbol.asyncIterator]: () => ({ next: () => never }) }),
      closed: () => never,
      isClosed: () => false,
      getServer: () => '127.0.0.1:4222',
      drain: flush,
      close: flush,
    };
  }

  /** Returns false if the subject has no subscriber. */
  #route(subject: string, message: NatsMessage): boolean {
    this.published.push({ subject, bytes: message.data.length, reply: message.reply });
    if (this.denies(subject)) return true;
    const subscribers = [...this.#subscribers].filter((subscriber) => subscriber.subject === subject);
    for (const subscriber of subscribers) subscriber.deliver(message);
    return subscribers.length > 0;
  }
}
