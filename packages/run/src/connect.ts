import { ConfigurationError, type Part, type RunningNode, startClient } from '@synod/core';
import { TRANSPORT } from '@synod/core/transport';
import { tcpTransport } from '@synod/transport-tcp';
import { type ClientSettings, clientDeploymentIn } from './client-settings.js';
import { unlessBound } from './default-parts.js';
import { followAddressFile } from './local-address.js';
import { ConfigError } from './settings/config-error.js';
import { TlsVariables } from './tls-variables.js';

/** Options of `connect`. */
export interface ConnectOptions {
  /** The variables to read. Default: `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** The node whose replica answers reads with `consistency: 'local'`, such as a nearby read replica. */
  readonly readFrom?: string | undefined;
}

/**
 * Starts a client of the cluster that the variables of `runNode` describe. Without them, it finds the single node that runs in the same
 * directory. It uses TCP, unless `parts` has another transport. It installs no signal handler: call `node.stop()` to let the process end.
 *
 * Resolves even while the cluster is down, and keeps trying. Calls then fail with `UNAVAILABLE` at their deadline. Rejects with
 * `ConfigurationError` for a wrong variable or part.
 *
 *     const node = await connect([remote]);
 */
export const connect = async (
  parts: readonly Part[] | ((settings: ClientSettings) => readonly Part[] | PromiseLike<readonly Part[]>),
  { env = process.env, readFrom, ...unknown }: ConnectOptions = {},
): Promise<RunningNode> => {
  try {
    for (const name of Object.keys(unknown)) throw new ConfigError(`connect: there is no option ${name}. The options are env and readFrom`);
    const { settings, addressFile, ...contacts } = clientDeploymentIn(env);
    const tls = new TlsVariables(env, settings.self);
    const own: unknown = typeof parts === 'function' ? await parts(tls.addTo(settings)) : parts;
    if (!Array.isArray(own) || own.length === 0)
      throw new ConfigError('connect: the first argument must be an array of parts, such as [remote], or a function that returns one');
    const tcp = () => tcpTransport({ tls: tls.use() });
    return await startClient(
      { self: settings.self, name: settings.cluster, readFrom, ...contacts },
      ...own,
      unlessBound(TRANSPORT, tcp, () => tls.refuseIfUnused()),
      ...(addressFile === undefined ? [] : [followAddressFile(addressFile)]),
    );
  } catch (error) {
    throw error instanceof ConfigError ? new ConfigurationError('BAD_OPTION', error.message) : error;
  }
};
