import { errorFrom, OverloadedError } from '../../../../errors.js';
import type { ClientPort } from '../../../../wiring/protocol.js';

/** What readers need of their node. */
export interface ReadersDoor<Asks> extends Pick<ClientPort, 'soon'> {
  send(message: Asks): void;
}

/** Somebody who reads from learners. The client creates it, and the proposer returns the same object with each answer; it never leaves the node. */
export class Reading<Found> {
  settle: { resolve(found: Found | undefined): void; reject(error: Error): void } | undefined;
  isOver = false;
}

/** Those at one client who read a state or changes: each asks the proposer for more when it has taken in the last. */
export class Readings<Asks, Found> {
  readonly #open = new Set<Reading<Found>>();

  constructor(private readonly door: ReadersDoor<Asks>) {}

  /** Undefined once the reader has left. `soon`: in the next round of the event loop, so that a fast reader leaves time to all others. */
  ask(reading: Reading<Found>, message: Asks, when: 'now' | 'soon'): Promise<Found | undefined> {
    return new Promise((resolve, reject) => {
      if (reading.isOver) return resolve(undefined);
      this.#open.add(reading);
      reading.settle = { resolve, reject };
      const sendSoon = (): void => {
        try {
          this.door.soon(send);
        } catch (error) {
          reject(errorFrom(error));
        }
      };
      const send = (): void => {
        if (reading.isOver) return;
        try {
          this.door.send(message);
        } catch (error) {
          // The queue of this node is full: others go first.
          if (error instanceof OverloadedError) sendSoon();
          else reject(errorFrom(error));
        }
      };
      if (when === 'soon') sendSoon();
      else send();
    });
  }

  /** It reads no more, which `message` tells: a learner may keep an old state for it, which takes memory. */
  leave(reading: Reading<Found>, message: Asks): void {
    reading.isOver = true;
    reading.settle?.resolve(undefined);
    if (!this.#open.delete(reading)) return;
    try {
      this.door.send(message);
    } catch {
      // The node has stopped, or its queue is full. The learner notices later that nobody reads.
    }
  }

  /** The node stops. */
  stop(error: Error): void {
    for (const { settle } of this.#open) settle?.reject(error);
    this.#open.clear();
  }
}
