import { LOGGER, type Logger, NODE_IDENTITY, type NodeIdentity } from '@synod/core';
import { ENVIRONMENT } from '@synod/core/internal';
import type { Environment } from '@synod/core/text';
import { onNetwork, TRANSPORT, withInstanceName } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import { NatsTransport } from './nats-transport.js';
import { AUTH_OPTIONS, type NatsOptions } from './options.js';

/**
 * Creates the NATS transport, to be added to a cluster node or a client as one of its parts. `natsTransport({ servers })` opens its own
 * connection, and `natsTransport({ connection })` uses the caller's. Invalid options cause a `ConfigurationError` when the node is created.
 */
export const natsTransport = (options: NatsOptions): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(TRANSPORT)
      .toResolvedValue(
        (identity: NodeIdentity, logger: Logger | undefined, env: Environment | undefined) =>
          new NatsTransport(mayRestrictSubjects(options) ? withInstanceName(identity) : onNetwork(identity), options ?? {}, logger, env),
        [NODE_IDENTITY, { serviceIdentifier: LOGGER, optional: true }, { serviceIdentifier: ENVIRONMENT, optional: true }],
      )
      .inSingletonScope();
  });

/**
 * True if the NATS servers may restrict which subjects this user can subscribe to. A client's subjects must then stay below that of its
 * configured name.
 */
const mayRestrictSubjects = (options: NatsOptions | undefined): boolean =>
  options?.connection !== undefined || AUTH_OPTIONS.some((key) => options?.[key] !== undefined) || Boolean(options?.tls);
