import { RefusedError } from '@synod/core';
import type { Subscriber } from 'rxjs';
import { checkInteger, MAX_TIMEOUT_MS } from '../api/check-options.js';
import type { RuntimeContext } from '../context/runtime-context.js';

const PROBE_TIMEOUT_MS = 2000;

/** Throws `ConfigurationError` (`BAD_OPTION`). */
export const checkTimeout = (timeout: unknown): number | undefined => checkInteger('timeout', timeout, 1, MAX_TIMEOUT_MS);

/** Fails the streams whose node has reached no quorum or no host for their `timeout`. All streams of the node share one read per round. */
export class CutOffDetector {
  /** `silentMs` counts rounds, so that a pause of this process fails no stream. */
  readonly #streams = new Map<Subscriber<never>, { readonly timeoutMs: number; silentMs: number }>();
  #isProbing = false;

  constructor(private readonly context: RuntimeContext) {}

  watch(subscriber: Subscriber<never>, timeoutMs: number): void {
    this.#streams.set(subscriber, { timeoutMs, silentMs: 0 });
    subscriber.add(() => this.#streams.delete(subscriber));
  }

  runRound(roundMs: number): void {
    const { self, store, directory } = this.context;
    for (const [subscriber, stream] of [...this.#streams])
      if (stream.silentMs < stream.timeoutMs) stream.silentMs += roundMs;
      else {
        const problem = `node ${self} has been cut off from the actors for ${stream.timeoutMs} ms`;
        subscriber.error(new RefusedError('UNAVAILABLE', `${problem}. Continue the stream on another node`));
      }
    if (this.#streams.size === 0 || this.#isProbing) return;
    this.#isProbing = true;
    const next = (): void => {
      if (directory.hosts.length > 0) for (const stream of this.#streams.values()) stream.silentMs = 0;
    };
    const probe = store.query$(['appliedCommands'], { deadline: PROBE_TIMEOUT_MS }).subscribe({ next, error: () => {} });
    probe.add(() => (this.#isProbing = false));
  }
}
