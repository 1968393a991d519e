import { TRANSPORT_VARIABLES } from '@synod/core/internal/text';
import { ConfigError } from './config-error.js';
import { describeValue } from './describe-value.js';
import { type Environment, nonEmpty } from './variables.js';

const NAMES = ['tcp', 'nats', 'zmq'] as const;
export type TransportName = (typeof NAMES)[number];

const nameIn = (env: Environment, variable: string): TransportName | undefined => {
  const text = nonEmpty(env[variable]);
  const name = NAMES.find((each) => each === text?.toLowerCase().replace(/^zeromq$/, 'zmq'));
  if (text === undefined || name !== undefined) return name;
  throw new ConfigError(`${variable}: found ${describeValue(text)}; expected one of ${NAMES.join(', ')}`);
};

/** Returns the selected transport and, during a swap, the one that it replaces. Throws `ConfigError`. */
export const transportsIn = (
  env: Environment,
  fallback: TransportName = 'tcp',
  hasTls = false,
): readonly [to: TransportName, from?: TransportName] => {
  const [to = fallback, from] = [nameIn(env, 'SYNOD_TRANSPORT'), nameIn(env, 'SYNOD_TRANSPORT_FROM')];
  if (from === to)
    throw new ConfigError(
      `SYNOD_TRANSPORT_FROM: found ${from}, which is also the new transport. Set SYNOD_TRANSPORT to another, or unset it`,
    );
  if (hasTls && to !== 'tcp' && from !== 'tcp')
    throw new ConfigError(
      `SYNOD_TLS_KEY: found with the transport "${to}", but only "tcp" uses these certificates. Unset the SYNOD_TLS variables`,
    );
  return from === undefined ? [to] : [to, from];
};

export const transportVariablesIn = (env: Environment): readonly string[] => TRANSPORT_VARIABLES.filter((name) => nonEmpty(env[name]));
