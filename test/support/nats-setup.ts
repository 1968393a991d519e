import { findNatsServer } from '../../packages/redis-store/src/cluster/find-program.js';
import { installServer } from './apt-get.js';

/** Global setup: installs `nats-server` if it is missing. */
export const setup = (): void => {
  if (findNatsServer() === undefined) installServer('nats-server');
};
