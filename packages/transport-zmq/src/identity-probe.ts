import { StoppedError, SynodError } from '@synod/core';
import { noResponseError, type TransportStatus } from '@synod/core/transport';
import type { Connection } from './connection.js';

/** Timeout in ms for an answer. */
const PROBE_TIMEOUT_MS = 5_000;

/** Callbacks through which an identity probe observes its connection. */
export interface ProbeEvents {
  readonly report: (status: TransportStatus) => void;
  readonly refused: (said: string | undefined, guess: string) => void;
}

/** Connects to an endpoint and asks for the name of the node there, using `number` as the request id. */
export type SendProbe = (number: string, events: ProbeEvents) => Connection;

/** Identity probe: finds out which node is at an address. Each probe uses its own temporary connections. */
export class IdentityProbe {
  readonly #open = new Map<string, { answer(node: string): void; fail(error: Error): void }>();
  #last = 0;

  /**
   * Resolves to the name of the node at `at`. All `ways` are tried concurrently: with CURVE, one per key that the node may have. `silence`
   * is the reason to report if a connection succeeds but gets no answer.
   */
  async ask(at: string, silence: string, ways: readonly SendProbe[]): Promise<string> {
    const number = String(++this.#last);
    let why = 'no connection was established';
    const refused = new Set<SendProbe>();
    /** The first explicit refusal reason. Only one of several keys may produce one. */
    let heard: string | undefined;
    const connections: Connection[] = [];
    let late: ReturnType<typeof setTimeout> | undefined;
    try {
      return await new Promise<string>((answer, fail) => {
        this.#open.set(number, { answer, fail });
        late = setTimeout(() => fail(noResponseError(at, why)), PROBE_TIMEOUT_MS);
        for (const ask of ways)
          connections.push(
            ask(number, {
              report: (status) => {
                if (status.status === 'connected') why = silence;
                else if (status.status === 'disconnected' && status.reason !== undefined) fail(noResponseError(at, status.reason));
              },
              refused: (said, guess) => {
                refused.add(ask);
                heard ??= said;
                if (refused.size === ways.length) fail(noResponseError(at, heard ?? guess));
              },
            }),
          );
      });
    } catch (error) {
      throw error instanceof SynodError ? error : noResponseError(at, (error as Error).message);
    } finally {
      clearTimeout(late);
      for (const connection of connections) connection.close();
      this.#open.delete(number);
    }
  }

  answered(number: string | undefined, node: string): void {
    if (number !== undefined) this.#open.get(number)?.answer(node);
  }

  close(): void {
    for (const { fail } of this.#open.values()) fail(new StoppedError('STOPPED', 'the transport was stopped during an identity probe'));
  }
}
