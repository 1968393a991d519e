import { UsageError, wholeNumberFrom } from '../program.js';
import { freePorts, isFree } from './free-ports.js';
import { DEFAULT_FIRST_PORT, type PortRange, portsFrom } from './port-range.js';
import { howToStop, namesOf, respondingNodes } from './running-nodes.js';

/** Distance between the port ranges that are tried: 7001, 7011, 7021, … After `MAX_PORT_RANGES` ranges the search fails. */
const PORT_RANGE_STRIDE = 10;
const MAX_PORT_RANGES = 10;

/** Returns the ports of the range that are in use on 127.0.0.1, ignoring the admin ports. */
const taken = async ({ redis, peers, clients }: PortRange): Promise<readonly number[]> => {
  const ports = [...redis, ...peers, ...clients];
  const free = await Promise.all(ports.map(isFree));
  return ports.filter((_, i) => !free[i]);
};

/** Describes the running store nodes that use these ports, for an error message. Returns an empty string if there are none. */
const holdersOf = async ({ redis }: PortRange): Promise<string> => {
  const nodes = await respondingNodes(redis.map((port, i) => ({ id: 'abc'.charAt(i), redis: { host: '127.0.0.1', port } })));
  return nodes.length === 0 ? '' : ` by a store that is already running: ${namesOf(nodes)}. Use it, or stop it: ${howToStop(nodes)}`;
};

/** Returns the port range for `--port`. Throws `UsageError` if one of its ports is in use. */
const portsAskedFor = async (text: string): Promise<PortRange> => {
  const first = wholeNumberFrom('port', text, 1024, 65_000);
  const ports = portsFrom(first);
  const [other] = await taken(ports);
  if (other === undefined) return ports;
  const holders = await holdersOf(ports);
  throw new UsageError(
    `--port: found ${first}, but port ${other} is in use${holders || '. Choose a port N where N to N+2, N+100 to N+102 and N+200 to N+202 are free, or omit --port to find free ones. The admin ports are N+300 to N+302 if those are free'}`,
  );
};

/**
 * Picks other admin ports if the usual ones are taken. Operators read their address from the output, while clients rely on a known port, so
 * a conflict here does not move the whole range.
 */
const withFreeOperators = async (ports: PortRange): Promise<PortRange> =>
  (await Promise.all(ports.operators.map(isFree))).every(Boolean) ? ports : { ...ports, operators: await freePorts(3) };

/** Returns the requested port range, or else the default one or the first free one after it. Throws as `portsAskedFor` does. */
export const findPorts = async (asked: string | undefined): Promise<PortRange> =>
  withFreeOperators(await (asked === undefined ? firstFreePorts() : portsAskedFor(asked)));

const firstFreePorts = async (): Promise<PortRange> => {
  let found: number | undefined;
  let holders = '';
  for (let i = 0; i < MAX_PORT_RANGES; i++) {
    const ports = portsFrom(DEFAULT_FIRST_PORT + PORT_RANGE_STRIDE * i);
    const [other] = await taken(ports);
    if (other === undefined) {
      if (found !== undefined)
        console.log(`port ${found} is in use${holders && `${holders}\nThis one`}: Redis clients are served from port ${ports.redis[0]} on`);
      return ports;
    }
    if (found === undefined) holders = await holdersOf(ports);
    found ??= other;
  }
  throw new Error(`port ${found} is in use, and so are the alternatives that were tried. Choose a free first port: npm start -- --port N`);
};
