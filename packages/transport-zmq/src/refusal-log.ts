import type { Logger } from '@synod/core';
import { type DropCounter, logStatus } from '@synod/core/transport';
import { PROBE_TIMEOUT_MS } from './identity-probe.js';

/** Max number of distinct refusals to log, since an unknown client may keep connecting with new keys. */
const MAX_LOGGED_REFUSALS = 1_000;

/**
 * Records the connections and frames that this transport refuses, and its own connections that others refuse. Each refusal is counted, but
 * logged only once, because a refused peer retries forever.
 */
export class RefusalLog {
  readonly #logged = new Set<string>();
  /** The number of refusals, by reason, that an identity probe may still explain. */
  readonly #deferred = new Map<string, number>();
  #deferralTimer: ReturnType<typeof setTimeout> | undefined;
  #probedAtMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly dropCounter: DropCounter,
    private readonly logger: Logger,
  ) {}

  /** Records a refusal. The log gets one line per combination of `reason` and `peer`, with `details` identifying the peer. */
  record(reason: string, peer = '', details?: object): void {
    this.dropCounter.refused(reason);
    const line = `${reason} ${peer}`;
    if (this.#logged.has(line) || this.#logged.size >= MAX_LOGGED_REFUSALS) return;
    this.#logged.add(line);
    logStatus(this.logger, 'refused', `transport-zmq: refused ${reason}`, details);
    if (this.#logged.size === MAX_LOGGED_REFUSALS)
      logStatus(
        this.logger,
        'refused',
        `transport-zmq: ${MAX_LOGGED_REFUSALS} refusals were logged; further ones are only counted, on status$`,
      );
  }

  /**
   * Records a refusal, unless an admitted peer's identity probe arrives within the duration of a probe, before or after it. A probe tries
   * every node's CURVE key at once, so all but one of its handshakes fail. A misconfigured peer keeps retrying, and is recorded later.
   */
  recordUnlessProbed(reason: string): void {
    if (performance.now() - this.#probedAtMs < PROBE_TIMEOUT_MS) return;
    this.#deferred.set(reason, (this.#deferred.get(reason) ?? 0) + 1);
    this.#deferralTimer ??= setTimeout(() => this.recordDeferred(), PROBE_TIMEOUT_MS).unref();
  }

  onProbed(): void {
    this.#probedAtMs = performance.now();
    this.#clearDeferred();
  }

  /** Records the refusals that no probe has explained. */
  recordDeferred(): void {
    for (const [reason, count] of this.#deferred) for (let i = 0; i < count; i++) this.record(reason);
    this.#clearDeferred();
  }

  #clearDeferred(): void {
    clearTimeout(this.#deferralTimer);
    this.#deferralTimer = undefined;
    this.#deferred.clear();
  }
}
