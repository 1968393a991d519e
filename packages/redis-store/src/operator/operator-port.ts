import { operator } from '@synod/operator';
import type { ContainerModule } from 'inversify';
import { ConfigError, type NodeConfig } from '../config.js';
import { type Environment, readSecret } from '../secrets.js';
import { formatHostPort } from './operator-addresses.js';

const TOKEN = 'SYNOD_TOKEN';

/** The admin HTTP port of a store node, if its configuration has one, and the readiness that it reports. */
export class OperatorPort {
  /** The components to pass to `startNode` so that the node serves the admin port. Empty if no such port is configured. */
  readonly parts: readonly ContainerModule[];
  /** The port's URL, once it is listening. */
  url: string | undefined;
  /**
   * The admin port's extra readiness check: returns why Redis clients should not be sent to this node even if it is healthy, or undefined
   * if they may.
   */
  #whyNotReady: () => string | undefined = () => 'Redis clients are not accepted yet';

  /**
   * Prepares the node's admin port, if one is configured. `adminAddresses` are the admin addresses of all nodes. Throws `ConfigError` if
   * the admin token in the environment is invalid.
   */
  constructor({ operator: at }: NodeConfig, env: Environment = process.env, adminAddresses: Readonly<Record<string, string>> = {}) {
    if (at === undefined) {
      this.parts = [];
      return;
    }
    const token = readSecret(env, TOKEN);
    if (token !== undefined && !/^[\x21-\x7e]{8,}$/.test(token))
      throw new ConfigError(`${TOKEN}: found a token that cannot be used; expected at least 8 visible ASCII characters`);
    const listening = (url: string): void => {
      this.url = url;
    };
    this.parts = [
      operator({
        listen: formatHostPort(at),
        nodes: adminAddresses,
        ...(token && { token }),
        listening,
        notReady: () => this.#whyNotReady(),
      }),
    ];
  }

  /** Records that Redis clients are accepted. From then on, the node is not ready whenever `whyNotReady` returns a reason. */
  markReady(whyNotReady: () => string | undefined): void {
    this.#whyNotReady = whyNotReady;
  }

  /** Makes the admin port report the node as not ready. `reason` says why the node does not accept Redis clients. */
  setNotReady(reason: string): void {
    this.#whyNotReady = () => reason;
  }

  /** Reports the node as not ready, because it is about to stop. */
  markStopping(): void {
    this.setNotReady('the node is about to stop');
  }
}
