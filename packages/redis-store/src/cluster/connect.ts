import type { ListenAddress } from '@synod/run/internal/settings';
import { readPem } from '@synod/run/internal/settings';
import type { Redis } from 'ioredis';
import { UsageError, wholeNumberFrom } from '../cli-helpers.js';
import { askPassword } from '../operator/ask-password.js';
import { type ClientAccess, oneShotClient } from './redis-info-client.js';

export const ACCESS_OPTIONS = {
  host: { type: 'string', short: 'h', default: '127.0.0.1' },
  port: { type: 'string', short: 'p', default: '7001' },
  pass: { type: 'string', short: 'a' },
  askpass: { type: 'boolean', default: false },
  user: { type: 'string' },
  cacert: { type: 'string' },
} as const;

export const ACCESS_HELP = `  -h, --host HOST      127.0.0.1 by default
  -p, --port PORT      7001 by default
  -a, --pass PASSWORD  the password, if the store requires one; REDISCLI_AUTH by default
  --askpass            prompts for the password without echoing it
  --user NAME          the user to authenticate as, if not the default user
  --cacert FILE        connects with TLS, and verifies the server's certificate against this CA`;

/** Returns the address given by `--host` and `--port`. Throws `UsageError`. */
export const addressFrom = ({ host, port }: { readonly host: string; readonly port: string }): ListenAddress => ({
  host,
  port: wholeNumberFrom('port', port, 1, 65_535),
});

type AccessFlags = Readonly<Partial<Record<'pass' | 'user' | 'cacert', string | undefined>>>;

/** Returns the credentials and TLS settings given by the options, prompting for a password if requested. Rejects with `UsageError`. */
export const accessFrom = async ({ pass, askpass, user, cacert }: AccessFlags & { readonly askpass?: boolean }): Promise<ClientAccess> => {
  const password = askpass ? await askPassword() : (pass ?? (process.env.REDISCLI_AUTH || undefined));
  return {
    ...(password !== undefined && { password }),
    ...(user !== undefined && { username: user }),
    ...(cacert !== undefined && { tls: { ca: readCaCertificate(cacert) } }),
  };
};

/** Reads a CA certificate file. Throws `UsageError`. */
export const readCaCertificate = (file: string, option = '--cacert'): Buffer => {
  try {
    return readPem(file);
  } catch (error) {
    throw new UsageError(`${option}: ${(error as Error).message}; expected a PEM file`);
  }
};

/** Connects to the store. Rejects with advice if it is unreachable or refuses access. */
export const connectToStore = async (at: ListenAddress, clientAccess: ClientAccess): Promise<Redis> => {
  const { host, port } = at;
  const redis = oneShotClient(at, clientAccess);
  let refusal: Error | undefined;
  redis.on('error', (error) => {
    refusal = error;
  });
  await redis.connect().catch(() => {
    if (refusal?.message.startsWith('NOAUTH'))
      throw new Error(
        `${host}:${port} requires a password. Use --askpass or --pass PASSWORD, with --user NAME unless it is the default user's`,
      );
    // The server is listening but the handshake failed, as with a wrong password or an untrusted certificate.
    if (refusal !== undefined && !refusal.message.includes('ECONNREFUSED')) throw new Error(`${host}:${port}: ${refusal.message}`);
    throw new Error(`cannot connect to ${host}:${port}. To start a store, run npm start`);
  });
  return redis;
};
