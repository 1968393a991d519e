import { LOGGER, type Logger, NODE_IDENTITY, type NodeIdentity } from '@synod/core';
import { onNetwork, TRANSPORT } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import { NatsTransport } from './nats-transport.js';
import { AUTH_OPTIONS, type NatsOptions } from './options.js';

/**
 * A part that provides the NATS transport, for both listed nodes and clients. `natsTransport({ servers })` opens its own connection, and
 * `natsTransport({ connection })` uses the caller's. Invalid options cause a `ConfigurationError` when the node is created.
 */
export const natsTransport = (options: NatsOptions): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(TRANSPORT)
      .toResolvedValue(
        (identity: NodeIdentity, logger: Logger | undefined) =>
          new NatsTransport(isKnown(options) ? identity : onNetwork(identity), options ?? {}, logger),
        [NODE_IDENTITY, { serviceIdentifier: LOGGER, optional: true }],
      )
      .inSingletonScope();
  });

/**
 * True if the servers may restrict which subjects this user can subscribe to. A client must then keep its configured name, and a second
 * client with that name is refused.
 */
const isKnown = (options: NatsOptions | undefined): boolean =>
  options?.connection !== undefined || AUTH_OPTIONS.some((key) => options?.[key] !== undefined) || Boolean(options?.tls);
