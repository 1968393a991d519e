import { LOGGER, type Logger, NODE_IDENTITY, type NodeIdentity } from '@synod/core';
import { ENVIRONMENT } from '@synod/core/internal';
import type { Environment } from '@synod/core/text';
import { onNetwork, TRANSPORT } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import type { ZmqListenOptions, ZmqOptions } from './options.js';
import { ZmqTransport } from './zmq-transport.js';

/**
 * Creates the ZeroMQ transport, as a component to pass to a node or client when it starts.
 *
 * - A node that the topology lists: `zmqTransport({ bind, peers, clientBind })`, where `clientBind` is the optional endpoint for clients.
 * - A client: `zmqTransport({ servers })`, or `zmqTransport()` if it has `join`.
 *
 * Both accept `curve`, for encryption and an allow-list of keys. Invalid options cause a `ConfigurationError` when the node is created.
 */
export const zmqTransport = (options: ZmqOptions | ZmqListenOptions = {}): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(TRANSPORT)
      .toResolvedValue(
        (identity: NodeIdentity, logger: Logger | undefined, env: Environment | undefined) =>
          new ZmqTransport(onNetwork(identity), options ?? {}, logger, env),
        [NODE_IDENTITY, { serviceIdentifier: LOGGER, optional: true }, { serviceIdentifier: ENVIRONMENT, optional: true }],
      )
      .inSingletonScope();
  });
