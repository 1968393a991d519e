import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { syncDirectory } from '@synod/core/internal';
import { dataDirectoryOf, type KvConfig, type NodeConfig } from './config.js';

/** Transports that need no external service. */
export const BROKERLESS_TRANSPORTS = ['zmq', 'tcp'] as const;
type BrokerlessTransport = (typeof BROKERLESS_TRANSPORTS)[number];

/** The default transport of a new deployment. */
export const DEFAULT_TRANSPORT = 'tcp';
/**
 * The transport assumed for data that has no marker file (`<node>.transport`). It was the default of the versions that wrote no such file,
 * so their nodes may still use it.
 */
const LEGACY_DEFAULT_TRANSPORT = 'zmq';
/** Max time in ms to wait for the first bytes from a node after connecting to it. They reveal which transport the node uses. */
const GREETING_TIMEOUT_MS = 3_000;

/** Returns the path of the marker file beside a node's data directory, which records the transport to use if none is configured. */
const markerPath = (data: string, node: string): string => join(data, `${node}.transport`);

const readMarker = (data: string, node: string): BrokerlessTransport | undefined => {
  try {
    const text = readFileSync(markerPath(data, node), 'utf8').trim();
    return BROKERLESS_TRANSPORTS.find((each) => each === text);
  } catch {
    return undefined;
  }
};

const writeMarker = (data: string, node: string, transport: BrokerlessTransport): void => {
  if (readMarker(data, node) === transport) return;
  try {
    mkdirSync(data, { recursive: true });
    writeFileSync(markerPath(data, node), `${transport}\n`, { flush: true });
    // Sync the marker's name too, or a power failure could keep the node's new data directory and lose the marker.
    syncDirectory(data);
  } catch {
    // Ignore the error, because the node's storage reports an unwritable disk itself.
  }
};

/**
 * Records a new node's transport in `<node>.transport`, as the default for later starts. Call it before the node creates its data, because
 * data without that file is assumed to be from an earlier release.
 */
export const writeTransportMarkerIfNew = (config: KvConfig, self: NodeConfig): void => {
  if (config.storage === 'memory' || existsSync(dataDirectoryOf(config, self))) return;
  writeMarker(config.data, self.id, config.transport === 'nats' ? DEFAULT_TRANSPORT : config.transport);
};

/**
 * Records the node's transport in its marker file (`<node>.transport`), as the default for later starts. Call it only once the node runs:
 * until then, another process may be using the same data.
 */
export const writeTransportMarker = ({ storage, data, transport }: KvConfig, { id }: NodeConfig): void => {
  if (storage !== 'memory' && transport !== 'nats') writeMarker(data, id, transport);
};

/**
 * Returns the default transport for nodes whose data is in `data`: the one that they used before. A switch would cut off members that
 * joined later, which know the others only by addresses of that transport.
 */
export const transportOfData = (data: string, nodes: readonly string[]): BrokerlessTransport => {
  const nodesWithData = nodes.filter((node) => existsSync(join(data, node)));
  if (nodesWithData.length === 0) return DEFAULT_TRANSPORT;
  return nodesWithData.map((node) => readMarker(data, node)).find((recorded) => recorded !== undefined) ?? LEGACY_DEFAULT_TRANSPORT;
};

/**
 * Returns the default transport for a node that joins the members at `addresses`. The first start detects which one those members use, and
 * later starts read it from the node's marker file.
 */
export const transportOfMembers = async (addresses: readonly string[], data: string, node: string): Promise<BrokerlessTransport> => {
  const hasData = existsSync(join(data, node));
  const recorded = hasData ? readMarker(data, node) : undefined;
  if (recorded !== undefined) return recorded;
  for (const address of addresses) {
    const detected = await detectTransport(address);
    if (detected !== undefined) return detected;
  }
  return hasData ? LEGACY_DEFAULT_TRANSPORT : DEFAULT_TRANSPORT;
};

/**
 * Detects the transport of the node at an address from the first byte that it sends: 0xff starts a ZeroMQ greeting, while the TCP transport
 * starts with the length of its handshake message, which is small.
 */
const detectTransport = (address: string): Promise<BrokerlessTransport | undefined> => {
  const [, host, port] = /^(?:tcp:\/\/)?\[?(.+?)\]?:(\d{1,5})$/.exec(address) ?? [];
  if (host === undefined || Number(port) > 65_535) return Promise.resolve(address.startsWith('ipc:') ? 'zmq' : undefined);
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
