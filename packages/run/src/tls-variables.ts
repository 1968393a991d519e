import type { NodeSettings } from './node-settings.js';
import { peerTlsOf } from './peer-tls.js';
import { ConfigError } from './settings/config-error.js';
import { type Environment, peerTlsIn } from './settings/variables.js';

/** The certificates of the `SYNOD_TLS` variables. They must not be ignored, since the operator believes that the traffic is encrypted. */
export class TlsVariables {
  readonly #option: NodeSettings['tls'];
  #isUsed = false;

  /** Throws `ConfigError`. */
  constructor(env: Environment, self: string) {
    const paths = peerTlsIn(env, process.cwd());
    this.#option = paths && peerTlsOf(paths, self);
  }

  use(): NodeSettings['tls'] {
    this.#isUsed = true;
    return this.#option;
  }

  /** Adds `tls` to the settings. It is not enumerable, so that copying or logging the settings does not count as use. */
  addTo<Settings extends Pick<NodeSettings, 'tls'>>(settings: Settings): Settings {
    return Object.defineProperty({ ...settings }, 'tls', { get: () => this.use() });
  }

  /** Throws `ConfigError`. */
  refuseIfUnused(): void {
    if (this.#option === undefined || this.#isUsed) return;
    throw new ConfigError(
      'SYNOD_TLS_KEY: found, but the program has its own transport, which would not use the certificates. Pass the "tls" setting of a parts function to tcpTransport, or unset the SYNOD_TLS variables and configure encryption in that transport',
    );
  }
}
