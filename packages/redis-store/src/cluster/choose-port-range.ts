import { UsageError, wholeNumberFrom } from '../cli-helpers.js';
import { DEFAULT_FIRST_PORT, type PortRange, portsFrom } from './port-range.js';
import { freePorts, isFree } from './reserve-ports.js';
import { howToStop, namesOf, respondingNodes } from './running-nodes.js';

/** Distance between the port ranges that are tried: 7001, 7011, 7021, … After `MAX_PORT_RANGES` ranges the search fails. */
const PORT_RANGE_STRIDE = 10;
const MAX_PORT_RANGES = 10;

/** Returns those of a local cluster's planned ports that are already in use on 127.0.0.1. The admin ports are not checked. */
const portsInUse = async ({ redis, peers, clients }: PortRange): Promise<readonly number[]> => {
  const ports = [...redis, ...peers, ...clients];
  const free = await Promise.all(ports.map(isFree));
  return ports.filter((_, i) => !free[i]);
};

/** Describes the running store nodes that use these ports, for an error message. Returns an empty string if there are none. */
const describePortOwners = async ({ redis }: PortRange): Promise<string> => {
  const nodes = await respondingNodes(redis.map((port, i) => ({ id: 'abc'.charAt(i), redis: { host: '127.0.0.1', port } })));
  return nodes.length === 0 ? '' : ` by a store that is already running: ${namesOf(nodes)}. Use it, or stop it: ${howToStop(nodes)}`;
};

/** Returns the port range for `--port`. Throws `UsageError` if one of its ports is in use. */
const requestedPorts = async (text: string): Promise<PortRange> => {
  const first = wholeNumberFrom('port', text, 1024, 65_000);
  const ports = portsFrom(first);
  const [busyPort] = await portsInUse(ports);
  if (busyPort === undefined) return ports;
  const owners = await describePortOwners(ports);
  throw new UsageError(
    `--port: found ${first}, but port ${busyPort} is in use${owners || '. Choose a port N where N to N+2, N+100 to N+102 and N+200 to N+202 are free, or omit --port to find free ones. The admin ports are N+300 to N+302 if those are free'}`,
  );
};

/**
 * Replaces the admin ports with free ones if any of the usual ones is taken. The other ports stay, because Redis clients rely on a known
 * port, while operators read the admin address from the output.
 */
const withFreeAdminPorts = async (ports: PortRange): Promise<PortRange> =>
  (await Promise.all(ports.operators.map(isFree))).every(Boolean) ? ports : { ...ports, operators: await freePorts(3) };

/**
 * Chooses the ports for a local cluster: the range given by `--port`, or else the default one or the first free one after it. Throws
 * `UsageError` if a requested port is in use.
 */
export const findPorts = async (requested: string | undefined): Promise<PortRange> =>
  withFreeAdminPorts(await (requested === undefined ? firstFreePorts() : requestedPorts(requested)));

const firstFreePorts = async (): Promise<PortRange> => {
  let firstBusyPort: number | undefined;
  let owners = '';
  for (let i = 0; i < MAX_PORT_RANGES; i++) {
    const ports = portsFrom(DEFAULT_FIRST_PORT + PORT_RANGE_STRIDE * i);
    const [busyPort] = await portsInUse(ports);
    if (busyPort === undefined) {
      if (firstBusyPort !== undefined)
        console.log(
          `port ${firstBusyPort} is in use${owners && `${owners}\nThis one`}: Redis clients are served from port ${ports.redis[0]} on`,
        );
      return ports;
    }
    if (firstBusyPort === undefined) owners = await describePortOwners(ports);
    firstBusyPort ??= busyPort;
  }
  throw new Error(
    `port ${firstBusyPort} is in use, and so are the alternatives that were tried. Choose a free first port: npm start -- --port N`,
  );
};
