import { LOGGER, type Logger, NODE_IDENTITY, type NodeIdentity } from '@synod/core';
import { ENVIRONMENT } from '@synod/core/internal';
import type { Environment } from '@synod/core/text';
import { onNetwork, TRANSPORT, withInstanceName } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import type { TcpOptions } from './options.js';
import { TcpTransport } from './tcp-transport.js';

/**
 * Creates the TCP transport, as a component to pass to a node or client when it starts.
 *
 * - A node that the topology lists: `tcpTransport({ listen, peers })`.
 * - A node that joins a running cluster: `tcpTransport({ listen })`.
 * - A client: `tcpTransport({ peers })`, or `tcpTransport()` if it has `join`.
 *
 * Invalid options cause a `ConfigurationError` when the node is created.
 */
export const tcpTransport = (options: TcpOptions = {}): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(TRANSPORT)
      .toResolvedValue(
        (identity: NodeIdentity, logger: Logger | undefined, env: Environment | undefined) =>
          new TcpTransport(options?.tls === undefined ? onNetwork(identity) : withInstanceName(identity), options ?? {}, logger, env),
        [NODE_IDENTITY, { serviceIdentifier: LOGGER, optional: true }, { serviceIdentifier: ENVIRONMENT, optional: true }],
      )
      .inSingletonScope();
  });
