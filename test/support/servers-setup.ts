import { findNatsServer, findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { installServer } from './apt-get.js';
import { findPostgresProgram } from './postgres-server.js';
import { isDeep } from './tier.js';

/** Global setup: installs the servers and tools that tests start. */
export const setup = (): void => {
  const isMissing = {
    'nats-server': findNatsServer() === undefined,
    'redis-server': findProgram('redis-server') === undefined,
    postgresql: findPostgresProgram('initdb') === undefined,
    pgbouncer: findProgram('pgbouncer') === undefined,
    'nginx-light': findProgram('nginx') === undefined,
    procps: findProgram('ps') === undefined,
    iproute2: findProgram('ip') === undefined,
    strace: findProgram('strace') === undefined,
    // The benchmark runs without etcd, but its etcd client would then be untested.
    'etcd-server': findProgram('etcd') === undefined,
    'nghttp2-client': isDeep && findProgram('h2load') === undefined,
  };
  installServer(...Object.entries(isMissing).flatMap(([name, missing]) => (missing ? name : [])));
};
