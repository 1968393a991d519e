import type { Logger } from '@synod/core';
import type { DropCounter } from '@synod/core/transport';

/** Max number of distinct refusals to log, since an unknown client may keep connecting with new keys. */
const MAX_LOGGED_REFUSALS = 1_000;

/**
 * Records the connections and frames that this transport refuses, and its own connections that others refuse. Each refusal is counted, but
 * logged only once, because a refused peer retries forever.
 */
export class RefusalLog {
  readonly #logged = new Set<string>();
  readonly #dropCounter: DropCounter;
  readonly #logger: Logger;

  constructor(dropCounter: DropCounter, logger: Logger) {
    this.#dropCounter = dropCounter;
    this.#logger = logger;
  }

  /** Records a refusal. The log gets one line per combination of `reason` and `peer`, with `details` identifying the peer. */
  record(reason: string, peer = '', details?: object): void {
    this.#dropCounter.refused(reason);
    const line = `${reason} ${peer}`;
    if (this.#logged.has(line) || this.#logged.size >= MAX_LOGGED_REFUSALS) return;
    this.#logged.add(line);
    this.#logger.warn(`transport-zmq: refused ${reason}`, details);
    if (this.#logged.size === MAX_LOGGED_REFUSALS)
      this.#logger.warn(`transport-zmq: ${MAX_LOGGED_REFUSALS} refusals were logged; further ones are only counted, on status$`);
  }
}
