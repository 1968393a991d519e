import { service, swapTransport } from '@synod/core';
import { type TcpOptions, tcpTransport } from '@synod/transport-tcp';
import type { ZmqOptions } from '@synod/transport-zmq';
import { ContainerModule } from 'inversify';
import { ConfigError } from '../settings/config-error.js';
import { describeValue } from '../settings/describe-value.js';
import { type TransportName, transportsIn, transportVariablesIn } from '../settings/transport-choice.js';
import { type Environment, nonEmpty } from '../settings/variables.js';
import { natsPart } from './nats-variables.js';
import type { TransportPlace } from './transport-plan.js';
import { zmqPart } from './zmq-variables.js';

/** Settings that come from elsewhere than the transport variables, such as the store's configuration file. */
interface GivenTransports {
  /** The transport without SYNOD_TRANSPORT. */
  readonly name?: TransportName;
  readonly tcp?: Pick<TcpOptions, 'tls' | 'maxConnections'>;
  readonly nats?: { readonly servers: readonly string[]; readonly maxFrameBytes: number } | undefined;
  readonly zmq?: ZmqOptions | undefined;
}

/** The default of TCP and ZeroMQ. NATS gets it too, so that the groups' size limits survive every swap. */
const DEFAULT_FRAME_BYTES = 16 * 1024 * 1024;

const limitsIn = (env: Environment): { readonly maxFrameBytes?: number } => {
  const text = nonEmpty(env.SYNOD_MAX_FRAME_BYTES);
  if (text === undefined) return {};
  if (/^\d+$/.test(text)) return { maxFrameBytes: Number(text) };
  throw new ConfigError(`SYNOD_MAX_FRAME_BYTES: found ${describeValue(text)}; expected a number of bytes, such as 1048576`);
};

/** Returns a warning about variables that are left from another transport. Throws `ConfigError` if SYNOD_TRANSPORT may be forgotten. */
const unusedWarning = (env: Environment, names: readonly (TransportName | undefined)[]): string | undefined => {
  const isUnused = (variable: string): boolean =>
    (['nats', 'zmq'] as const).some((name) => variable.startsWith(`SYNOD_${name.toUpperCase()}_`) && !names.includes(name));
  const unused = transportVariablesIn(env).filter(isUnused).join(', ');
  if (unused === '') return undefined;
  if (nonEmpty(env.SYNOD_TRANSPORT) !== undefined) return `${unused}: unused, because SYNOD_TRANSPORT is ${names[0]}`;
  throw new ConfigError(`${unused}: found, but the transport is ${names[0]}. Set SYNOD_TRANSPORT to the one that you mean`);
};

/**
 * Returns the transport part that the variables select. During a swap, a member has both transports, and a client only the new one. Throws
 * `ConfigError`.
 */
export const transportFromVariables = (env: Environment, place: TransportPlace, given: GivenTransports): ContainerModule => {
  const names = transportsIn(env, given.name, given.tcp?.tls !== undefined);
  const { self, listen, peers } = place;
  const warning = unusedWarning(env, names);
  const limits = limitsIn(env);
  const partOf = (name: TransportName): ContainerModule => {
    if (name === 'nats') return natsPart(env, self, { maxFrameBytes: DEFAULT_FRAME_BYTES, ...given.nats, ...limits });
    if (name === 'zmq') return zmqPart(env, place, limits, given.zmq);
    return tcpTransport({ ...(listen !== undefined && { listen }), ...(peers && { peers }), ...given.tcp, ...limits });
  };

  const from = listen !== undefined && names[1] !== undefined ? partOf(names[1]) : undefined;
  const to = partOf(names[0]);
  const part = from === undefined ? to : swapTransport({ from, to });
  if (warning === undefined) return part;
  return new ContainerModule(async (options) => {
    await warningPart(warning).load(options);
    await part.load(options);
  });
};

export const warningPart = (warning: string): ContainerModule =>
  service((_, logger) => ({ start: async () => logger.warn(warning), stop: async () => {} }));
