import { ConfigurationError, errorFrom } from '@synod/core';
import { TRANSPORT, type Transport } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import { readSecret } from '../secrets.js';
import type { Environment } from '../settings/variables.js';

/** Where a member or client is, with addresses as in SYNOD_PEERS. */
export interface TransportPlace {
  readonly self: string;
  /** Absent on a client. */
  readonly listen?: string | undefined;
  readonly peers?: Readonly<Record<string, string>> | undefined;
}

/** Reads the secret in `name`, or in the file of its `_FILE` form, whose path may contain `{node}`. Throws `ConfigError`. */
export const nodeSecretIn = (env: Environment, name: string, self: string): string | undefined =>
  readSecret({ ...env, [`${name}_FILE`]: env[`${name}_FILE`]?.replaceAll('{node}', self) }, name);

/** A part that imports an optional package when it is loaded, and lets `adapt` replace members of the transport. */
export const optionalPart = (
  name: 'nats' | 'zmq',
  create: () => Promise<ContainerModule>,
  adapt: (transport: Transport) => Partial<Transport>,
): ContainerModule =>
  new ContainerModule(async (options) => {
    const part = await create().catch((error) => {
      if (!/MODULE_NOT_FOUND$/.test(error?.code)) throw error;
      throw new ConfigurationError(
        'MISSING_PACKAGE',
        `the transport ${name} is not installed (${errorFrom(error).message.split('\n')[0]}). Run "npm install @synod/transport-${name}", or install its tarball (docs/install.md)`,
      );
    });
    await part.load(options);
    options.onActivation<Transport>(TRANSPORT, (_, transport) => Object.assign(transport, adapt(transport)));
  });
