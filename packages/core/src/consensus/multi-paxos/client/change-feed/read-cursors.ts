import { errorFrom, OverloadedError } from '../../../../errors.js';
import type { ClientPort } from '../../../../wiring/protocol.js';
import type { ReadCursor } from '../../messages/cursors.js';

/** The part of the node's interface through which readers of a change feed or of the state send their requests to the proposer. */
export interface ReadCursorPort<Asks> extends Pick<ClientPort, 'soon'> {
  send(message: Asks): void;
}

export const sendClose = <Asks>(port: Pick<ReadCursorPort<Asks>, 'send'>, message: Asks): void => {
  try {
    port.send(message);
  } catch {
    // The node has stopped, or its queue is full. The learner later notices that the reader is gone.
  }
};

/** A client's open readers of a state or a change feed. Each asks the proposer for more only after consuming the previous reply. */
export class ReadCursors<Asks, Found> {
  readonly #open = new Set<ReadCursor<Found>>();

  constructor(private readonly port: ReadCursorPort<Asks>) {}

  /**
   * Sends a request and resolves with the reply, or with undefined once the reader has left. `soon` defers the send to the next event-loop
   * iteration, so that a fast reader does not starve other work.
   */
  request(readCursor: ReadCursor<Found>, message: Asks, when: 'now' | 'soon'): Promise<Found | undefined> {
    return new Promise((resolve, reject) => {
      if (readCursor.isOver) return resolve(undefined);
      this.#open.add(readCursor);
      readCursor.settle = { resolve, reject };
      const sendSoon = (): void => {
        try {
          this.port.soon(send);
        } catch (error) {
          reject(errorFrom(error));
        }
      };
      const send = (): void => {
        if (readCursor.isOver) return;
        try {
          this.port.send(message);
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

  /** `message` goes to the proposer, so that a learner can release any snapshot that it keeps for this reader. */
  closeCursor(readCursor: ReadCursor<Found>, message: Asks): void {
    readCursor.isOver = true;
    readCursor.settle?.resolve(undefined);
    if (this.#open.delete(readCursor)) sendClose(this.port, message);
  }

  /** Fails all readers because the node is stopping. */
  stop(error: Error): void {
    for (const { settle } of this.#open) settle?.reject(error);
    this.#open.clear();
  }
}
