import { colocated, type Logger, silentLogger } from '@synod/core';
import type { TcpOptions } from '@synod/transport-tcp';
import { TcpTransport } from '../../packages/transport-tcp/dist/tcp-transport.js';
import { type Probe as AnyProbe, probing } from '../support/probe.js';

export { directory } from '../support/machine.js';
export { bytes, connected, freezeTimers, received, reported, resendUntil, texts } from '../support/probe.js';
export * from '../support/sockets.js';

export const NODES = ['a', 'b', 'c'];
/** Lets the operating system choose a free port. */
export const ANY_PORT = '127.0.0.1:0';

export interface Probe extends AnyProbe<TcpTransport> {
  /** The logged warnings and errors. */
  readonly log: string[];
}

export const probe = (self: string, options: TcpOptions, nodes = NODES, cluster = 'test'): Probe => {
  const log: string[] = [];
  const warn: Logger['warn'] = (message) => log.push(message);
  const logger: Logger = { ...silentLogger, warn, error: warn };
  return { ...probing(new TcpTransport({ self, cluster, topology: colocated(nodes) }, options, logger)), log };
};

export const started = async (self: string, options: TcpOptions, nodes = NODES, cluster = 'test'): Promise<Probe> => {
  const made = probe(self, options, nodes, cluster);
  await made.transport.start();
  return made;
};

/** Starts a node that is configured with no peers. */
export const standalone = (self: string, options: TcpOptions = {}, cluster = 'test'): Promise<Probe> =>
  started(self, { listen: ANY_PORT, ...options }, [self], cluster);

/** Returns the address that a node advertises. */
export const addressOf = ({ transport }: Probe): string => {
  const at = transport.reachedAt;
  if (at === undefined) throw new Error('no address');
  return at;
};
