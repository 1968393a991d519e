import { operator } from '@synod/operator';
import type { ContainerModule } from 'inversify';
import { ConfigError, type NodeConfig } from '../config.js';
import { type Environment, secretIn } from '../secrets.js';
import { placeText } from './operator-places.js';

const TOKEN = 'SYNOD_TOKEN';

/** Where a node of the store answers its operators, if its configuration says so. */
export class OperatorPort {
  /** For the node to start with. */
  readonly parts: readonly ContainerModule[];
  /** Where it answers, once it does. */
  url: string | undefined;
  /** Why Redis clients should not be sent here, whatever the node can do. */
  #whyNotReady: () => string | undefined = () => 'Redis clients are not let in yet';

  /** `places`: where all nodes answer operators. Throws `ConfigError` if the token cannot be used. */
  constructor({ operator: at }: NodeConfig, env: Environment = process.env, places: Readonly<Record<string, string>> = {}) {
    if (at === undefined) {
      this.parts = [];
      return;
    }
    const token = secretIn(env, TOKEN);
    if (token !== undefined && !/^[\x21-\x7e]{8,}$/.test(token))
      throw new ConfigError(`${TOKEN}: found a token that cannot be used; allowed are 8 characters or more, visible ones of ASCII`);
    const listening = (url: string): void => {
      this.url = url;
    };
    this.parts = [
      operator({ listen: placeText(at), nodes: places, ...(token && { token }), listening, notReady: () => this.#whyNotReady() }),
    ];
  }

  /** Redis clients are let in. From now on `whyNotReady` decides. */
  opened(whyNotReady: () => string | undefined): void {
    this.#whyNotReady = whyNotReady;
  }

  /** No Redis clients are let in, for this reason. */
  shut(reason: string): void {
    this.#whyNotReady = () => reason;
  }

  /** From now on whoever asks is told that this node is not ready. */
  stopping(): void {
    this.shut('the node is about to stop');
  }
}
