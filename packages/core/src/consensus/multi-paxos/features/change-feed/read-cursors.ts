import { errorFrom, OverloadedError } from '../../../../errors.js';
import type { ClientPort } from '../../../../wiring/protocol.js';

/** The node interface that readers need. */
export interface ReadCursorPort<Asks> extends Pick<ClientPort, 'soon'> {
  send(message: Asks): void;
}

/**
 * A reader of data from learners. The client creates it, and the proposer returns the same object with each reply. It never leaves the
 * node.
 */
export class ReadCursor<Found> {
  settle: { resolve(found: Found | undefined): void; reject(error: Error): void } | undefined;
  isOver = false;
}

/** A client's open readers of a state or a change feed. Each asks the proposer for more only after consuming the previous reply. */
export class ReadCursors<Asks, Found> {
  readonly #open = new Set<ReadCursor<Found>>();

  constructor(private readonly door: ReadCursorPort<Asks>) {}

  /**
   * Sends a request and resolves with the reply, or with undefined once the reader has left. `soon` defers the send to the next event-loop
   * iteration, so that a fast reader does not starve other work.
   */
  ask(readCursor: ReadCursor<Found>, message: Asks, when: 'now' | 'soon'): Promise<Found | undefined> {
    return new Promise((resolve, reject) => {
      if (readCursor.isOver) return resolve(undefined);
      this.#open.add(readCursor);
      readCursor.settle = { resolve, reject };
      const sendSoon = (): void => {
        try {
          this.door.soon(send);
        } catch (error) {
          reject(errorFrom(error));
        }
      };
      const send = (): void => {
        if (readCursor.isOver) return;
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
  leave(readCursor: ReadCursor<Found>, message: Asks): void {
    readCursor.isOver = true;
    readCursor.settle?.resolve(undefined);
    if (!this.#open.delete(readCursor)) return;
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
