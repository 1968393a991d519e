import { ConfigurationError, errorFrom } from '@synod/core';
import { requireFrom } from '@synod/core/transport';
import type * as ZeroMQ from 'zeromq';

const load = (): typeof ZeroMQ => {
  try {
    return requireFrom(import.meta.url)('zeromq') as typeof ZeroMQ;
  } catch (thrown) {
    const cause = errorFrom(thrown);
    throw new ConfigurationError(
      'NO_ADDON',
      `zmqTransport: zeromq failed to load: ${cause.message.split('\n')[0]}. If the program is bundled, install zeromq alongside it (docs/install.md)`,
      { cause },
    );
  }
};

/** Throws `ConfigurationError` on Bun, which loads the addon but aborts the process at the first socket. */
export const checkRuntime = (): void => {
  const { bun } = process.versions;
  if (bun !== undefined)
    throw new ConfigurationError('NO_ADDON', `zmqTransport: Bun ${bun} cannot run zeromq's sockets. Use tcpTransport, or run Node.js`);
};

export const { capability, Context, curveKeyPair, Dealer, Pull, Push, Router } = load();
export type Context = ZeroMQ.Context;
export type Dealer = ZeroMQ.Dealer;
export type Pull = ZeroMQ.Pull;
export type Push = ZeroMQ.Push;
export type Router = ZeroMQ.Router;
