import type { TracedEvent } from '../actor/tracer.js';
import { digestText } from '../encoding/digest.js';
import { FrameMessageTracker } from './frame-message-tracker.js';
import type { HeldFrame } from './held-frame.js';
import type { VirtualScheduler } from './virtual-scheduler.js';

/** A frame in flight, with the `send` events of its messages. */
export interface Flight {
  readonly from: string;
  readonly to: string;
  /** Departure time, in ms since the world started. */
  readonly leaves: number;
  /**
   * Arrival time in ms, provided that the link is not cut by then and the destination is listening. Equal to `leaves` if the network drops
   * the frame immediately.
   */
  readonly arrives: number;
  readonly messages: readonly TracedEvent[];
}

/**
 * Records all events of a simulation as one running hash: two runs with the same hash were identical. To get the events themselves, set
 * `sink` before the world boots; nodes then also trace every message. Without a sink no event objects are built, and the hash is the same.
 *
 * In addition to the events that nodes trace, there are `boot`, `crash`, `pause`; `cut`, `mend`, `worsen` and `ease` for links; `drop` for
 * messages that the network lost; `fault begun`, `fault ended`, `replay`, `clock rate`; `damage` and `wipe` for disks; `invoke`, `answer`,
 * `failure`; and `disk` for each disk operation.
 */
export class Trace {
  sink: ((event: TracedEvent) => void) | undefined;
  /** Called with each frame when it is sent, if there is a `sink`. */
  flights: ((flight: Flight) => void) | undefined;
  /** Called with each frame that the simulated network holds back because it exceeds a link's frame limit. */
  holds: ((frame: HeldFrame) => void) | undefined;
  readonly #contents = new FrameMessageTracker();
  readonly #numbers = new Map<string, number>();
  #low = 0x811c9dc5 | 0;
  #high = 0x2f0b4c47;
  #events = 0;

  constructor(private readonly scheduler: VirtualScheduler) {}

  /** The number of events included in the hash. */
  get events(): number {
    return this.#events;
  }

  /** The running hash, as 16 hexadecimal digits. */
  get hash(): string {
    return (this.#high >>> 0).toString(16).padStart(8, '0') + (this.#low >>> 0).toString(16).padStart(8, '0');
  }

  /**
   * Adds an event to the trace hash, and passes it to the `sink` listener. The hash covers the event's name, node and time, plus the
   * optional string `word` and number `digest`.
   */
  record(event: string, node: string, word?: string, digest?: number, detail?: object): void {
    this.mix(event, node, word, digest);
    if (this.sink !== undefined) this.emitUnhashed(event, node, detail);
  }

  /**
   * Adds an event to the trace hash only. The `sink` listener is not called; use this for events that it gets by another route or does not
   * need.
   */
  mix(event: string, node: string, word?: string, digest?: number): void {
    this.#events++;
    const { micros } = this.scheduler;
    this.#mix(micros | 0);
    this.#mix((micros / 0x1_0000_0000) | 0);
    this.#mix(this.#internName(event));
    this.#mix(this.#internName(node));
    if (word !== undefined) this.#mix(this.#internName(word));
    if (digest !== undefined) this.#mix(digest | 0);
  }

  /**
   * Passes an event to the `sink` listener without adding it to the trace hash. Use it for events that follow from ones already hashed, and
   * only if `sink` is set.
   */
  emitUnhashed(event: string, node: string, detail?: object): void {
    // `Object.assign` is several times faster than spreading an object with fractional numbers, such as times.
    this.sink?.(Object.assign({}, detail, { at: this.scheduler.micros / 1000, node, event }));
  }

  /** Passes a node's trace event about a message or storage record to the `sink` listener, if there is one. The event is not hashed. */
  emitNodeEvent(event: TracedEvent): void {
    if (this.sink === undefined) return;
    this.#contents.onTraced(event);
    this.emitUnhashed(event.event, event.node, event);
  }

  /** Called when a node crashes. Discards the sends that it traced but had not passed to the network. */
  discardUnsent(node: string): void {
    if (this.sink !== undefined) this.#contents.discardFrom(node);
  }

  /**
   * Returns the traced messages of the frame that node `from` is now sending to `to`. Returns undefined if the trace has no `sink`
   * listener, since messages are then not traced.
   */
  messagesInFrame(from: string, to: string): readonly TracedEvent[] | undefined {
    return this.sink && this.#contents.take(from, to);
  }

  /** Reports that a frame was sent. `arrival` is its arrival time in µs. */
  departed(from: string, to: string, messages: readonly TracedEvent[] | undefined, arrival: number): void {
    if (this.flights !== undefined && messages !== undefined)
      this.flights({ from, to, leaves: this.scheduler.micros / 1000, arrives: arrival / 1000, messages });
  }

  /** Reports a frame that was sent and immediately lost. */
  lostAtOnce(from: string, to: string, messages: readonly TracedEvent[] | undefined, reason: string): void {
    this.departed(from, to, messages, this.scheduler.micros);
    this.lost(from, to, messages, reason);
  }

  /** Reports that the network lost a frame: one `drop` event per message, or a single one if its messages are unknown. */
  lost(from: string, to: string, messages: readonly TracedEvent[] | undefined, reason: string): void {
    if (this.sink === undefined) return;
    if (messages === undefined || messages.length === 0) this.emitUnhashed('drop', from, { to: { node: to }, reason });
    else for (const { group, role, to, message } of messages) this.emitUnhashed('drop', from, { group, role, to, message, reason });
  }

  #internName(name: string): number {
    let number = this.#numbers.get(name);
    if (number === undefined) this.#numbers.set(name, (number = digestText(name) | 0));
    return number;
  }

  #mix(word: number): void {
    this.#low = Math.imul(this.#low ^ word, 0x9e3779b1);
    this.#low ^= this.#low >>> 15;
    this.#high = Math.imul((this.#high ^ word) + this.#low, 0x85ebca6b);
    this.#high ^= this.#high >>> 13;
  }
}
