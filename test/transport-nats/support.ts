import { colocated, type Logger } from '@synod/core';
import type { NatsOptions } from '@synod/transport-nats';
import { NatsTransport } from '../../packages/transport-nats/dist/nats-transport.js';
import { Dialer } from '../../packages/transport-nats/src/dialer.js';
import { checkOptions } from '../../packages/transport-nats/src/options.js';
import { ServerPolicy } from '../../packages/transport-nats/src/server-policy.js';
import { type Probe as AnyProbe, probing } from '../support/probe.js';

export { directory, freePorts, run } from '../support/machine.js';
export { type NatsServer, natsServer, runningNatsCluster, runningNatsServer } from '../support/nats-server.js';
export { bytes, frames, freezeTimers, received, reported, resendUntil, texts, WAIT_TIMEOUT_MS } from '../support/probe.js';

export const NODES = ['a', 'b', 'c'];

export type Probe = AnyProbe<NatsTransport>;

export interface Setting {
  readonly cluster?: string;
  readonly logger?: Logger;
}

export const probe = (self: string, options: NatsOptions, { cluster = 'test', logger }: Setting = {}): Probe =>
  probing(new NatsTransport({ self, cluster, topology: colocated(NODES) }, options, logger));

export const started = async (self: string, options: NatsOptions, setting?: Setting): Promise<Probe> => {
  const made = probe(self, options, setting);
  await made.transport.start();
  return made;
};

export const policyFor = (options: NatsOptions): ServerPolicy =>
  new ServerPolicy({ self: 'a', cluster: 'test', topology: colocated(NODES) }, checkOptions(options), {});

export const dialerFor = (options: NatsOptions): Dialer => new Dialer(checkOptions(options).access!, policyFor(options), 'test');
