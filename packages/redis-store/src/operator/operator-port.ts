import { operator } from '@synod/operator';
import type { ContainerModule } from 'inversify';
import { ConfigError, type NodeConfig } from '../config.js';
import { type Environment, readSecret } from '../secrets.js';
import { formatHostPort } from './operator-addresses.js';

const TOKEN = 'SYNOD_TOKEN';

/** The admin HTTP port of a store node, if its configuration has one, and the readiness that it reports. */
export class OperatorPort {
  /** The parts to start the node with. */
  readonly parts: readonly ContainerModule[];
  /** The port's URL, once it is listening. */
  url: string | undefined;
  /** Returns the reason why Redis clients should not be sent here, regardless of the node's own health. */
  #whyNotReady: () => string | undefined = () => 'Redis clients are not accepted yet';

  /** `places` are the admin addresses of all nodes. Throws `ConfigError` if the token is invalid. */
  constructor({ operator: at }: NodeConfig, env: Environment = process.env, places: Readonly<Record<string, string>> = {}) {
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
      operator({ listen: formatHostPort(at), nodes: places, ...(token && { token }), listening, notReady: () => this.#whyNotReady() }),
    ];
  }

  /** Records that Redis clients are accepted. From then on `whyNotReady` determines readiness. */
  opened(whyNotReady: () => string | undefined): void {
    this.#whyNotReady = whyNotReady;
  }

  /** Reports the node as not ready, because Redis clients are not accepted for this reason. */
  shut(reason: string): void {
    this.#whyNotReady = () => reason;
  }

  /** Reports the node as not ready, because it is about to stop. */
  stopping(): void {
    this.shut('the node is about to stop');
  }
}
