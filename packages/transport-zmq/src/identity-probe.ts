import { StoppedError, SynodError } from '@synod/core';
import { noResponseError, type TransportStatus } from '@synod/core/transport';

/** Timeout in ms for the node at a probed address to reply with its name. */
export const PROBE_TIMEOUT_MS = 5_000;

export interface ProbeEvents {
  readonly report: (status: TransportStatus) => void;
  readonly refused: (reason: string | undefined, guess: string) => void;
}

/** Connects to an endpoint and asks for the name of the node there, using `number` as the request id. */
export type SendProbe = (number: string, events: ProbeEvents) => { close(): void };

/** Identity probe: finds out which node is at an address. Each probe uses its own temporary connections. */
export class IdentityProbe {
  readonly #pending = new Map<string, { answer(node: string): void; fail(error: Error): void }>();
  #lastRequestId = 0;

  /**
   * Resolves to the name of the node at `at`. All `probes` are tried concurrently: with CURVE, one per key that the node may have. `noReplyReason`
   * is the reason to report if a connection succeeds but gets no answer.
   */
  async identify(at: string, noReplyReason: string, probes: readonly SendProbe[]): Promise<string> {
    const number = String(++this.#lastRequestId);
    let timeoutReason = 'no connection was established';
    const refusedProbes = new Set<SendProbe>();
    /**
     * The first reason that the remote end gave for refusing a probe. When several CURVE keys are tried, it may explain only one refusal.
     */
    let refusalReason: string | undefined;
    const connections: ReturnType<SendProbe>[] = [];
    let timer: ReturnType<typeof setTimeout> | undefined;
    try {
      return await new Promise<string>((answer, fail) => {
        this.#pending.set(number, { answer, fail });
        timer = setTimeout(() => fail(noResponseError(at, timeoutReason)), PROBE_TIMEOUT_MS);
        const report: ProbeEvents['report'] = (status) => {
          if (status.status === 'connected') timeoutReason = noReplyReason;
          else if (status.status === 'disconnected' && status.reason !== undefined) fail(noResponseError(at, status.reason));
        };
        for (const probe of probes) {
          const refused: ProbeEvents['refused'] = (reason, guess) => {
            refusalReason ??= reason;
            if (refusedProbes.add(probe).size === probes.length) fail(noResponseError(at, refusalReason ?? guess));
          };
          connections.push(probe(number, { report, refused }));
        }
      });
    } catch (error) {
      throw error instanceof SynodError ? error : noResponseError(at, (error as Error).message);
    } finally {
      clearTimeout(timer);
      for (const connection of connections) connection.close();
      this.#pending.delete(number);
    }
  }

  onResponse(number: string | undefined, node: string): void {
    if (number !== undefined) this.#pending.get(number)?.answer(node);
  }

  close(): void {
    for (const { fail } of this.#pending.values()) fail(new StoppedError('STOPPED', 'the transport was stopped during an identity probe'));
  }
}
