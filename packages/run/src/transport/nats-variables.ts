import { portAccessOf } from '@synod/core/internal/text';
import type { Transport } from '@synod/core/transport';
import type { NatsServersOptions } from '@synod/transport-nats';
import type { ContainerModule } from 'inversify';
import { defer, lastValueFrom } from 'rxjs';
import { ConfigError } from '../settings/config-error.js';
import { clientContactsIn } from '../settings/contacts.js';
import { type Environment, flagIn, nonEmpty, pathsIn } from '../settings/variables.js';
import { nodeSecretIn, optionalPart } from './transport-plan.js';

const CERTIFICATE_PATHS = { certFile: 'SYNOD_NATS_TLS_CERT', keyFile: 'SYNOD_NATS_TLS_KEY' };

const loginIn = (env: Environment, self: string): Pick<NatsServersOptions, 'user' | 'pass' | 'token' | 'nkey' | 'creds'> => {
  // The transport calls the function for each connection, so that it uses a renewed file.
  const secret = (name: string): (() => string) | undefined => {
    const read = () => nodeSecretIn(env, `SYNOD_NATS_${name}`, self);
    return read() === undefined ? undefined : () => read() ?? '';
  };
  const user = nonEmpty(env.SYNOD_NATS_USER)?.replaceAll('{node}', self);
  const login = { user, pass: secret('PASSWORD'), token: secret('TOKEN'), nkey: secret('NKEY'), creds: secret('CREDS') };
  if (login.pass !== undefined && user === undefined) throw new ConfigError('SYNOD_NATS_PASSWORD: found without SYNOD_NATS_USER; set both');
  return Object.fromEntries(Object.entries(login).filter(([, value]) => value !== undefined));
};

const tlsIn = (env: Environment, self: string): NatsServersOptions['tls'] => {
  const paths = Object.entries({
    ...pathsIn<Record<keyof typeof CERTIFICATE_PATHS, string>>(env, CERTIFICATE_PATHS, process.cwd()),
    ...pathsIn<{ caFile: string }>(env, { caFile: 'SYNOD_NATS_TLS_CA' }, process.cwd()),
  });
  const tls = Object.fromEntries(paths.map(([name, path]) => [name, path.replaceAll('{node}', self)]));
  if (flagIn(env, 'SYNOD_NATS_TLS_FIRST')) return { ...tls, handshakeFirst: true };
  return paths.length > 0 ? tls : undefined;
};

const LOGIN_HINT =
  'The login comes from SYNOD_NATS_USER and SYNOD_NATS_PASSWORD, SYNOD_NATS_TOKEN, SYNOD_NATS_NKEY_FILE or SYNOD_NATS_CREDS_FILE';
/** The transport's errors name its options. */
const HINTS_BY_CODE: Readonly<Record<string, string>> = {
  NO_CREDENTIALS: LOGIN_HINT,
  NOT_AUTHORIZED: LOGIN_HINT,
  TLS_FAILED: 'The TLS options come from SYNOD_NATS_TLS_CA, SYNOD_NATS_TLS_CERT, SYNOD_NATS_TLS_KEY and SYNOD_NATS_TLS_FIRST',
};

const withHints =
  (start: Transport['start']): Transport['start'] =>
  () =>
    lastValueFrom(defer(start), { defaultValue: undefined }).catch((error) => {
      if (error.code in HINTS_BY_CODE) error.message += `. ${HINTS_BY_CODE[error.code]}`;
      throw error;
    });

/** Reads the SYNOD_NATS variables. Throws `ConfigError`. */
export const natsPart = (env: Environment, self: string, given: Partial<NatsServersOptions>): ContainerModule => {
  const url = nonEmpty(env.SYNOD_NATS_URL);
  const servers = url ?? given.servers;
  if (servers === undefined)
    throw new ConfigError('SYNOD_NATS_URL: not set, but required for NATS. Example: SYNOD_NATS_URL=nats://nats-1:4222,nats://nats-2:4222');
  if (url?.includes('@'))
    throw new ConfigError('SYNOD_NATS_URL: found a login in it. Move that to SYNOD_NATS_USER and SYNOD_NATS_PASSWORD, or SYNOD_NATS_TOKEN');
  const login = loginIn(env, self);
  const tls = tlsIn(env, self);
  // The transport reads this variable itself, and takes a misspelled value for false.
  flagIn(env, 'SYNOD_NATS_PLAINTEXT');
  // A swap from a secret must not open the cluster through a local server that other machines reach too.
  const { secret, isInsecure } = portAccessOf('peer', {}, env);
  const requireLogin = secret !== undefined && !isInsecure && url !== undefined;
  const { join, namesByAddress } = clientContactsIn(env);
  // Otherwise a member would fail only once it has lost its data, and needs its seeds.
  const unnamed = join.find((at) => at.includes('://') && !namesByAddress.has(at));
  if (url !== undefined && unnamed !== undefined)
    throw new ConfigError(`SYNOD_PEERS or SYNOD_SEEDS: found ${unnamed} without an ID, by which NATS finds a node. Write ID=HOST:PORT`);
  return optionalPart(
    'nats',
    async () => {
      // A bundler tolerates a missing package only if the import has a handler.
      const { natsTransport } = await import('@synod/transport-nats').catch((error) => Promise.reject(error));
      return natsTransport({ ...given, servers, ...login, ...(tls && { tls }), ...(requireLogin && { requireLogin }) });
    },
    (transport) => {
      const [reach, identify] = [transport.reach!.bind(transport), transport.identify!.bind(transport)];
      return {
        reach: (node) => reach(node, node),
        identify: (at) => identify(namesByAddress.get(at) ?? at),
        start: withHints(transport.start.bind(transport)),
      };
    },
  );
};
