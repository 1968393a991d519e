import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isLoopback } from '@synod/core/internal/text';
import { choiceFrom, UsageError } from './cli-helpers.js';
import { findPorts } from './cluster/choose-port-range.js';
import { NatsServer } from './cluster/nats-server.js';
import { DEFAULT_FIRST_PORT, portsFrom } from './cluster/port-range.js';
import { STORAGES, TRANSPORTS } from './config.js';
import { LOCAL_NODES, localDeployment } from './default-config.js';
import { DEFAULT_TRANSPORT, transportOfData } from './default-transport.js';
import { PROTOCOLS } from './protocol-name.js';

export type StartOptions = Readonly<Partial<Record<'config' | 'port' | 'protocol' | 'transport' | 'servers' | 'storage', string>>>;

/**
 * Returns the path of the selected deployment's configuration file, or undefined for the built-in deployment. For non-default components or
 * ports, generates the file in `directory`. Starts a NATS server if one is needed and none was given. Throws `UsageError`.
 */
export const chosenDeployment = async (
  { config, ...parts }: StartOptions,
  directory: string,
  portsFor = findPorts,
): Promise<string | undefined> => {
  const given = Object.keys(parts).filter((name) => parts[name as keyof typeof parts] !== undefined);
  if (config !== undefined && given.length === 0) return config;
  if (config !== undefined)
    throw new UsageError(
      `--config cannot be combined with ${given.map((name) => `--${name}`).join(', ')}, which the file specifies. Use one or the other`,
    );
  const protocol = choiceFrom('protocol', parts.protocol ?? 'multi-paxos', PROTOCOLS);
  const requestedTransport = parts.transport === undefined ? undefined : choiceFrom('transport', parts.transport, TRANSPORTS);
  const storage = choiceFrom('storage', parts.storage ?? 'file', STORAGES);
  if (parts.servers !== undefined && requestedTransport !== 'nats') throw new UsageError('--servers requires --transport nats');
  const remote = parts.servers?.split(',').find((server) => !isLoopback(hostOf(server)));
  if (remote !== undefined)
    throw new UsageError(
      `--servers: ${remote} is not on loopback, and all stores named "demo" on one server would mix their data. Use --config with a "cluster" name of your own`,
    );
  const ports = await portsFor(parts.port);
  const [first] = ports.redis;
  const areDefaultPorts = isDeepStrictEqual(ports, portsFrom(DEFAULT_FIRST_PORT));
  if (areDefaultPorts && given.every((name) => name === 'port')) return undefined;
  // Use a separate data directory for each protocol and storage engine, because none can read data that another has written.
  const data = join(protocol === 'multi-paxos' ? '.' : protocol, storage === 'level' ? storage : '.');
  const transport = requestedTransport ?? (storage === 'memory' ? DEFAULT_TRANSPORT : transportOfData(join(directory, data), LOCAL_NODES));
  const servers = parts.servers?.split(',') ?? (transport === 'nats' ? [await natsServer()] : undefined);
  // Put a non-default first port in the name of the generated configuration file, so that the file of a store running on other ports is not
  // overwritten.
  const portSuffix = first === DEFAULT_FIRST_PORT ? '' : `-${first}`;
  const file = join(directory, `${protocol}-${transport}-${storage}${portSuffix}.json`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, JSON.stringify(localDeployment({ protocol, transport, ...(servers && { servers }), storage, data, ports }), null, 2));
  console.log(`the deployment is in ${resolve(file)}`);
  return file;
};

/** Removes the scheme, the port, and the brackets of an IPv6 address. */
const hostOf = (server: string): string => server.replaceAll(/^\w+:\/\/|:\d+$|[[\]]/g, '');

const natsServer = async (): Promise<string> => {
  const server = await NatsServer.start();
  console.log(`nats-server on ${server.url}, PID ${server.pid}; it stops when this program exits`);
  void server.ended.then(() => console.error('nats-server exited: the nodes cannot communicate until this program is restarted'));
  return server.url;
};
