import type { Logger } from '@synod/core';
import type { ConnectionDiagnosis } from '@synod/core/text';
import type { DropCounter } from '@synod/core/transport';
import type { Connection } from './connection.js';
import type { TcpLimits } from './options.js';
import type { Certificates } from './tls.js';

/** Max number of distinct refusals to log, since an unknown client may keep connecting from new addresses. */
const MAX_LOGGED_REFUSALS = 1_000;

export interface TcpContextOptions {
  readonly cluster: string;
  /** The hello message that each connection sends first. */
  readonly hello: Uint8Array;
  readonly limits: Required<TcpLimits>;
  /** The TLS certificates; undefined if TLS is off. */
  readonly certificates: Certificates | undefined;
  readonly tally: DropCounter;
  readonly logger: Logger;
}

/** State shared by all connections of a transport. */
export class TcpTransportContext {
  /** The open connections. */
  readonly connections = new Set<Connection>();
  readonly #logged = new Set<string>();

  constructor(readonly parts: TcpContextOptions) {}

  /** Counts a refusal, but logs each reason only once, because a refused peer retries forever. */
  refused(reason: string, diagnosis?: ConnectionDiagnosis): void {
    this.parts.tally.refused(reason, diagnosis);
    if (this.#logged.size >= MAX_LOGGED_REFUSALS || this.#logged.has(reason)) return;
    this.#logged.add(reason);
    this.parts.logger.warn(`transport-tcp: refused ${reason}`);
  }
}
