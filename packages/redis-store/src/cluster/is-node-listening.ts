import { connect } from 'node:net';
import type { NodeConfig } from '../config.js';

/** Connect timeout in ms, which is enough for this machine or a nearby one. */
const CONNECT_TIMEOUT_MS = 1_000;

/** True if the node is running, no matter which process started it: one of its configured ports accepts connections. */
export const isNodeListening = ({ redis, operator, address }: NodeConfig): Promise<boolean> => {
  const at = redis ?? operator ?? parseTcpAddress(address);
  if (at === undefined) return Promise.resolve(false);
  return new Promise((resolve) => {
    const socket = connect({ host: at.host, port: at.port, timeout: CONNECT_TIMEOUT_MS });
    const end = (isListening: boolean): void => {
      socket.destroy();
      resolve(isListening);
    };
    socket.once('connect', () => end(true));
    for (const event of ['error', 'timeout'] as const) socket.once(event, () => end(false));
  });
};

const parseTcpAddress = (address = ''): { readonly host: string; readonly port: number } | undefined => {
  const [, host, port] = /^tcp:\/\/(.+):(\d+)$/.exec(address) ?? [];
  return host === undefined ? undefined : { host, port: Number(port) };
};
