import { errorFrom, OverloadedError } from '../../../../errors.js';
import type { ClientPort } from '../../../../wiring/protocol.js';

/** The node interface that readers need. */
export interface ReadersDoor<Asks> extends Pick<ClientPort, 'soon'> {
  send(message: Asks): void;
}

/**
 * A reader of data from learners. The client creates it, and the proposer returns the same object with each reply. It never leaves the
 * node.
 */
export class Reading<Found> {
  settle: { resolve(found: Found | undefined): void; reject(error: Error): void } | undefined;
  isOver = false;
}

/** A client's open readers of a state or a change feed. Each asks the proposer for more only after consuming the previous reply. */
export class Readings<Asks, Found> {
  readonly #open = new Set<Reading<Found>>();

  constructor(private readonly door: ReadersDoor<Asks>) {}

  /**
   * Sends a request and resolves with the reply, or with undefined once the reader has left. `soon` defers the send to the next event-loop
   * iteration, so that a fast reader does not starve other work.
   */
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
          // This node's queue is full, so let other work go first and retry.
          if (error instanceof OverloadedError) sendSoon();
          else reject(errorFrom(error));
        }
      };
      if (when === 'soon') sendSoon();
      else send();
    });
  }

  /** Closes a reader, and announces that with `message`, because a learner may be keeping an old state in memory for it. */
  leave(reading: Reading<Found>, message: Asks): void {
    reading.isOver = true;
    reading.settle?.resolve(undefined);
    if (!this.#open.delete(reading)) return;
    try {
      this.door.send(message);
    } catch {
      // The node has stopped, or its queue is full. The learner later notices that the reader is gone.
    }
  }

  /** Fails all readers because the node is stopping. */
  stop(error: Error): void {
    for (const { settle } of this.#open) settle?.reject(error);
    this.#open.clear();
  }
}
