import type { ZmqOptions, ZmqServerCurve } from '@synod/transport-zmq';
import type { ContainerModule } from 'inversify';
import { ConfigError } from '../settings/config-error.js';
import { describeValue } from '../settings/describe-value.js';
import { type Environment, nonEmpty } from '../settings/variables.js';
import { nodeSecretIn, optionalPart, type TransportPlace } from './transport-plan.js';

const OFFSETS = 'SYNOD_ZMQ_PORT_OFFSETS';
/** ZeroMQ has ports of its own, so that it can run beside TCP during a swap. Nodes on one machine usually have consecutive ports. */
const DEFAULT_OFFSETS = '10000,20000';
const MAX_PORT = 65_535;

const offsetsIn = (env: Environment): readonly [members: number, clients: number] => {
  const text = nonEmpty(env[OFFSETS]) ?? DEFAULT_OFFSETS;
  const [, members, clients] = /^(-?\d{1,5}), *(-?\d{1,5})$/.exec(text) ?? [];
  if (members !== undefined && Number(members) !== Number(clients)) return [Number(members), Number(clients)];
  throw new ConfigError(
    `${OFFSETS}: found ${describeValue(text)}; expected two different numbers, for the ports of members and of clients, such as ${DEFAULT_OFFSETS}`,
  );
};

/** Leaves port 0 as it is, and also the addresses that ZeroMQ advertises, which contain spaces. Throws `ConfigError`. */
const withOffset = (address: string, offset: number): string =>
  address.replace(/(?<=^tcp:\/\/\S+:)[1-9]\d*$/, (port) => {
    const moved = Number(port) + offset;
    if (moved > 0 && moved <= MAX_PORT) return String(moved);
    throw new ConfigError(`${OFFSETS}: ZeroMQ would use port ${moved} for ${address}. Set other offsets, such as ${OFFSETS}=100,200`);
  });

const curveIn = (env: Environment, { self, listen }: TransportPlace): ZmqServerCurve | undefined => {
  const [secretKey, text] = ['SECRET_KEY', 'PUBLIC_KEYS'].map((name) => nodeSecretIn(env, `SYNOD_ZMQ_${name}`, self));
  if (secretKey === undefined && text === undefined) return undefined;
  if (secretKey === undefined || text === undefined)
    throw new ConfigError('SYNOD_ZMQ_SECRET_KEY_FILE, SYNOD_ZMQ_PUBLIC_KEYS_FILE: found only one of them; CURVE needs both');
  try {
    const { clients = [], ...keys } = JSON.parse(text);
    return { ...keys, secretKey, ...(listen !== undefined && { clients }) };
  } catch {
    // The parser's message would quote the file, which may be the secret key by mistake.
    throw new ConfigError(
      'SYNOD_ZMQ_PUBLIC_KEYS_FILE: found no JSON object; expected { "nodes": { "a": "KEY", … }, "clients": ["KEY", …] }',
    );
  }
};

/** Reads the SYNOD_ZMQ variables. `endpoints` replaces those that follow from `place`. Throws `ConfigError`. */
export const zmqPart = (
  env: Environment,
  place: TransportPlace,
  limits: { readonly maxFrameBytes?: number },
  endpoints?: ZmqOptions,
): ContainerModule => {
  if (endpoints !== undefined && nonEmpty(env[OFFSETS]) !== undefined)
    throw new ConfigError(`${OFFSETS}: found, but the configuration has the endpoints of ZeroMQ. Unset it`);
  const [forMembers, forClients] = endpoints === undefined ? offsetsIn(env) : [0, 0];
  const { listen, peers = {} } = place;
  const remote = (address: string): string => withOffset(address, listen === undefined ? forClients : forMembers);
  const remotes = Object.fromEntries(Object.entries(peers).map(([node, address]) => [node, remote(address)]));
  const sockets =
    endpoints ??
    (listen === undefined ? { servers: remotes } : { bind: remote(listen), clientBind: withOffset(listen, forClients), peers: remotes });
  const curve = curveIn(env, place);
  return optionalPart(
    'zmq',
    async () => {
      const { zmqTransport } = await import('@synod/transport-zmq').catch((error) => Promise.reject(error));
      return zmqTransport({ ...sockets, ...limits, ...(curve && { curve }) } as ZmqOptions);
    },
    (transport) => {
      const [reach, identify] = [transport.reach!.bind(transport), transport.identify!.bind(transport)];
      return { reach: (node, at) => reach(node, remote(at)), identify: (at) => identify(remote(at)) };
    },
  );
};
