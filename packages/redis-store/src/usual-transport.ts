import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { dataDirectoryOf, type KvConfig, type NodeConfig } from './config.js';

/** Transports that need no external service. */
export const BROKERLESS_TRANSPORTS = ['zmq', 'tcp'] as const;
type BrokerlessTransport = (typeof BROKERLESS_TRANSPORTS)[number];

/** The default transport of a new deployment. */
export const DEFAULT_TRANSPORT = 'tcp';
/** The default transport before marker files existed. Nodes of earlier versions may still use it. */
const LEGACY_DEFAULT_TRANSPORT = 'zmq';
/** Max time in ms to wait for a node's first bytes after connecting to it. */
const GREETING_TIMEOUT_MS = 3_000;

/** Returns the path of the marker file beside a node's data directory, which records the transport to use if none is configured. */
const noteIn = (data: string, node: string): string => join(data, `${node}.transport`);

const notedIn = (data: string, node: string): BrokerlessTransport | undefined => {
  try {
    const text = readFileSync(noteIn(data, node), 'utf8').trim();
    return BROKERLESS_TRANSPORTS.find((each) => each === text);
  } catch {
    return undefined;
  }
};

const note = (data: string, node: string, transport: BrokerlessTransport): void => {
  if (notedIn(data, node) === transport) return;
  try {
    mkdirSync(data, { recursive: true });
    writeFileSync(noteIn(data, node), `${transport}\n`, { flush: true });
  } catch {
    // Ignore the error: the storage reports a disk that cannot be written.
  }
};

/**
 * Writes the transport marker for a node that has no data yet. Call it before the node opens its data, because data without a marker is
 * assumed to be from an earlier version.
 */
export const writeTransportMarkerIfNew = (config: KvConfig, self: NodeConfig): void => {
  if (config.storage === 'memory' || existsSync(dataDirectoryOf(config, self))) return;
  note(config.data, self.id, config.transport === 'nats' ? DEFAULT_TRANSPORT : config.transport);
};

/**
 * Records the node's transport in its marker file. Call it only once the node runs: until then, another process may be using the same data.
 */
export const writeTransportMarker = ({ storage, data, transport }: KvConfig, { id }: NodeConfig): void => {
  if (storage !== 'memory' && transport !== 'nats') note(data, id, transport);
};

/**
 * Returns the default transport for nodes whose data is in `data`: the one that they used before. Members that joined later know the others
 * only by addresses of that transport.
 */
export const transportOfData = (data: string, nodes: readonly string[]): BrokerlessTransport => {
  const old = nodes.filter((node) => existsSync(join(data, node)));
  if (old.length === 0) return DEFAULT_TRANSPORT;
  return old.map((node) => notedIn(data, node)).find((noted) => noted !== undefined) ?? LEGACY_DEFAULT_TRANSPORT;
};

/** Returns the default transport for a node that joins the members at `places`: theirs at first, and the recorded one on later starts. */
export const transportOfMembers = async (places: readonly string[], data: string, node: string): Promise<BrokerlessTransport> => {
  const isOld = existsSync(join(data, node));
  const noted = isOld ? notedIn(data, node) : undefined;
  if (noted !== undefined) return noted;
  for (const place of places) {
    const spoken = await spokenAt(place);
    if (spoken !== undefined) return spoken;
  }
  return isOld ? LEGACY_DEFAULT_TRANSPORT : DEFAULT_TRANSPORT;
};

/**
 * Detects the transport of the node at an address. Nodes send first: ZeroMQ starts with 0xff, and TCP with the length of a hello, which is
 * small.
 */
const spokenAt = (place: string): Promise<BrokerlessTransport | undefined> => {
  const [, host, port] = /^(?:tcp:\/\/)?\[?(.+?)\]?:(\d{1,5})$/.exec(place) ?? [];
  if (host === undefined || Number(port) > 65_535) return Promise.resolve(place.startsWith('ipc:') ? 'zmq' : undefined);
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port), autoSelectFamilyAttemptTimeout: GREETING_TIMEOUT_MS / 2 });
    socket.setTimeout(GREETING_TIMEOUT_MS, () => socket.destroy());
    socket.once('data', ([first]) => {
      resolve(first === 0xff ? 'zmq' : 'tcp');
      socket.destroy();
    });
    socket.on('error', () => {});
    socket.on('close', () => resolve(undefined));
  });
};
