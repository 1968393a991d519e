import { findNatsServer, findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { installServer } from './apt-get.js';
import { findPostgresProgram } from './postgres-server.js';
import { isDeep } from './tier.js';

/** Global setup: installs the servers and tools that tests start. */
export const setup = (): void => {
  if (findNatsServer() === undefined) installServer('nats-server');
  if (findProgram('redis-server') === undefined) installServer('redis-server');
  if (findPostgresProgram('initdb') === undefined) installServer('postgresql');
  if (findProgram('pgbouncer') === undefined) installServer('pgbouncer');
  if (findProgram('ps') === undefined) installServer('procps');
  // The benchmark runs without etcd, but its etcd client would then be untested.
  if (findProgram('etcd') === undefined) installServer('etcd-server');
  if (isDeep && findProgram('h2load') === undefined) installServer('nghttp2-client');
};
