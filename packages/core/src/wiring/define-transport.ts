import { ContainerModule } from 'inversify';
import type { Logger } from '../actor/logger.js';
import { ConfigurationError } from '../errors.js';
import { portAccessOf } from '../text/port-access.js';
import type { Environment } from '../text/secret-variable.js';
import { DriverTransport } from '../transport/driver-transport.js';
import { ENVIRONMENT } from '../transport/environment-token.js';
import type { TransportDriver, TransportHost } from '../transport/transport-driver-interface.js';
import { LOGGER, NODE_IDENTITY, type NodeIdentity, TRANSPORT } from './injection-tokens.js';
import { isMemberOrJoining } from './resolved-group.js';
import { onNetwork } from './unique-client-name.js';

/**
 * Creates a transport part from a driver. `create` is called for each node that is given the part. It must open nothing, because some
 * drivers are never used, such as the old one in the last step of a swap. The node's start rejects an incomplete driver with `BAD_PART`.
 *
 *     const myTransport = (url: string) => defineTransport((host) => ({ kind: 'mine', open, send, close }));
 */
export const defineTransport = (create: (host: Required<TransportHost>) => TransportDriver): ContainerModule => {
  if (typeof create !== 'function')
    throw new ConfigurationError('BAD_PART', 'defineTransport: pass a function, such as (host) => ({ kind, open, send, close })');
  return new ContainerModule(({ bind }) => {
    bind(TRANSPORT)
      .toResolvedValue(
        (identity: NodeIdentity, logger: Logger, env: Environment | undefined) =>
          new DriverTransport(describeNode(identity), logger, create, portAccessOf('peer', {}, env)),
        [NODE_IDENTITY, LOGGER, { serviceIdentifier: ENVIRONMENT, optional: true }],
      )
      .inSingletonScope();
  });
};

const describeNode = (identity: NodeIdentity) => ({
  cluster: identity.cluster,
  self: onNetwork(identity).self,
  isClient: identity.called !== undefined || !isMemberOrJoining(identity),
  nodes: [...identity.topology.nodes],
});
