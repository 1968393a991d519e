import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeConfig } from '../config.js';
import { isNodeListening } from './is-node-listening.js';
import { fetchInfo } from './redis-info-client.js';

/** Max time in ms to wait for a node's INFO reply. */
const INFO_TIMEOUT_MS = 2_000;

/** A store node that was found running, whether this program or another one started it. */
export interface RunningNode {
  readonly id: string;
  /** The process id. Absent if the node did not report it, because it requires a password or is suspended. */
  readonly pid?: number;
}

type NodeEndpoint = Pick<NodeConfig, 'id' | 'redis'>;

/** Returns the nodes whose Redis port answers INFO with the expected node id. */
export const respondingNodes = async (nodes: readonly NodeEndpoint[]): Promise<readonly (RunningNode & { readonly pid: number })[]> => {
  const found = await Promise.all(
    nodes.map(async ({ id, redis }) => {
      const info = redis && (await Promise.race([fetchInfo(redis), sleep(INFO_TIMEOUT_MS, undefined, { ref: false })]));
      return info?.node === id ? [{ id, pid: info.pid }] : [];
    }),
  );
  return found.flat();
};

/**
 * Finds the configured nodes that are running: those with a port that accepts connections. Includes the process id where INFO reports it.
 */
export const listeningNodes = async (nodes: readonly NodeConfig[]): Promise<readonly RunningNode[]> => {
  const isListening = await Promise.all(nodes.map(isNodeListening));
  const listening = nodes.filter((_, i) => isListening[i]);
  const responding = await respondingNodes(listening);
  return listening.map(({ id }) => responding.find((node) => node.id === id) ?? { id });
};

/** Formats nodes as "node a (PID 12), node b (PID 13)". */
export const namesOf = (nodes: readonly RunningNode[]): string =>
  nodes.map(({ id, pid }) => `node ${id}${pid === undefined ? '' : ` (PID ${pid})`}`).join(', ');

/** Returns advice on how the user can stop these nodes: a `kill` command if all process ids are known, or Ctrl-C. Windows has no graceful `kill`. */
export const howToStop = (nodes: readonly RunningNode[]): string => {
  const pids = nodes.flatMap(({ pid }) => pid ?? []);
  return pids.length === nodes.length && process.platform !== 'win32' ? `kill ${pids.join(' ')}` : 'Ctrl-C where each was started';
};
