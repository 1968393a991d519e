import { type OperatorOptions, operator } from '@synod/operator';
import type { ContainerModule } from 'inversify';
import { alternateSecretOf, readSecret } from './secrets.js';
import { ConfigError } from './settings/config-error.js';
import { formatHostPort, type OperatorNode } from './settings/host-port.js';
import type { Environment } from './settings/variables.js';

const TOKEN = 'SYNOD_TOKEN';

const checkToken = (name: string, token: string | undefined): string | undefined => {
  if (token === undefined || /^[\x21-\x7e]{8,}$/.test(token)) return token;
  throw new ConfigError(
    `${name}: found a token that cannot be used; expected at least 8 visible ASCII characters, such as the output of "openssl rand -hex 24"`,
  );
};

/** The admin HTTP port of a node, if its configuration has one, and the readiness that it reports. */
export class OperatorPort {
  /** The components to pass to `startNode` so that the node serves the admin port. Empty if no such port is configured. */
  readonly parts: readonly ContainerModule[];
  /** The port's URL, once it is listening. */
  url: string | undefined;
  /**
   * The admin port's extra readiness check: returns why clients should not be sent to this node even if it is healthy, or undefined
   * if they may.
   */
  #whyNotReady: () => string | undefined;

  /**
   * Prepares the node's admin port, if one is configured. `adminAddresses` are the admin addresses of all nodes. Throws `ConfigError` if
   * the admin token in the environment is invalid.
   */
  constructor(
    { operator: at, isOperatorMovable = false }: Partial<OperatorNode> & { readonly isOperatorMovable?: boolean },
    env: Environment = process.env,
    adminAddresses: Readonly<Record<string, string>> = {},
    startingReason = 'clients are not accepted yet',
    figures?: OperatorOptions['figures'],
  ) {
    this.#whyNotReady = () => startingReason;
    if (at === undefined) {
      this.parts = [];
      return;
    }
    const token = checkToken(TOKEN, readSecret(env, TOKEN));
    const alternateToken = checkToken(`${TOKEN}_ALTERNATE`, alternateSecretOf(env, TOKEN, token));
    const listening = (url: string): void => {
      this.url = url;
    };
    this.parts = [
      operator({
        listen: formatHostPort(at),
        isMovable: isOperatorMovable,
        nodes: adminAddresses,
        ...(token && { token }),
        ...(alternateToken && { alternateToken }),
        ...(figures && { figures }),
        listening,
        notReady: () => this.#whyNotReady(),
      }),
    ];
  }

  /** Records that clients are accepted. From then on, the node is not ready whenever `whyNotReady` returns a reason. */
  markReady(whyNotReady: () => string | undefined): void {
    this.#whyNotReady = whyNotReady;
  }

  /** Makes the admin port report the node as not ready. `reason` says why the node does not accept clients. */
  setNotReady(reason: string): void {
    this.#whyNotReady = () => reason;
  }

  /** Reports the node as not ready, because it is about to stop. */
  markStopping(): void {
    this.setNotReady('the node is about to stop');
  }
}
