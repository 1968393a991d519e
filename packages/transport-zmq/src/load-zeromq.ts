import { createRequire } from 'node:module';
import { ConfigurationError, errorFrom } from '@synod/core';
import type * as ZeroMQ from 'zeromq';

/**
 * Loads the `zeromq` package with `require`, which hides it from bundlers: they would inline its code but omit its native addon.
 * `__filename` is used where it exists, because a CommonJS bundle has no `import.meta.url`.
 */
const load = (): typeof ZeroMQ => {
  const find = createRequire(typeof __filename === 'string' ? __filename : import.meta.url);
  try {
    return find('zeromq') as typeof ZeroMQ;
  } catch (thrown) {
    const cause = errorFrom(thrown);
    throw new ConfigurationError(
      'NO_ADDON',
      `zmqTransport: zeromq failed to load: ${cause.message.split('\n')[0]}. If the program is bundled, install zeromq alongside it (docs/install.md)`,
      { cause },
    );
  }
};

export const { capability, Context, curveKeyPair, Dealer, Pull, Push, Router } = load();
export type Context = ZeroMQ.Context;
export type Dealer = ZeroMQ.Dealer;
export type Pull = ZeroMQ.Pull;
export type Push = ZeroMQ.Push;
export type Router = ZeroMQ.Router;
