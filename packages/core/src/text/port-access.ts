import { ConfigurationError } from '../errors.js';
import { processEnvironment } from '../node-process.js';
import { ClusterSecret } from './cluster-secret.js';
import { type Environment, secretIn } from './secret-variable.js';
import { shellSyntaxProblem } from './shell-syntax.js';

const PORTS = ['peer', 'operator', 'redis'] as const;

/** A port that `SYNOD_INSECURE` can name. `peer` carries the traffic of members and clients, on any transport. */
export type PortName = (typeof PORTS)[number];

/** Who may use a port. Each option defaults to its variable. */
export interface AccessOptions {
  /** The cluster's secret: at least 32 random characters. Default: `SYNOD_SECRET`, or the file that `SYNOD_SECRET_FILE` names. */
  readonly secret?: string | undefined;
  /** A second secret that is accepted during a rotation. Default, unless `secret` is given: `SYNOD_SECRET_ALTERNATE`, or its `_FILE` form. */
  readonly alternateSecret?: string | undefined;
  /** True to admit callers without credentials, also beyond loopback. Default: whether `SYNOD_INSECURE` is `1`, or names this port. */
  readonly insecure?: boolean | undefined;
}

/** The validated `AccessOptions` of one port. */
export interface PortAccess {
  readonly secret: ClusterSecret | undefined;
  readonly isInsecure: boolean;
}

const SECRET = 'SYNOD_SECRET';
const ALTERNATE = `${SECRET}_ALTERNATE`;
const INSECURE = 'SYNOD_INSECURE';
export const ACCESS_VARIABLES: readonly string[] = [SECRET, `${SECRET}_FILE`, ALTERNATE, `${ALTERNATE}_FILE`, INSECURE];

/** The file in a data directory with the operator port's token. It is not data: a directory that has nothing else counts as empty. */
export const TOKEN_FILE = 'operator.token';

/** A recorded handshake allows offline guessing, so the secret must be as strong as a key. */
const MIN_SECRET_LENGTH = 32;
const SECRET_COMMANDS = '"synod secret" or "openssl rand -hex 32"';

/** `lo` is an interface name, which ZeroMQ can bind. */
const LOOPBACK = /^((::ffff:)?127(\.\d+){1,3}|::1|lo0?|(.+\.)?localhost\.?)$/i;

/** True for the addresses and names that mean "this machine" everywhere. An IPv6 address must have no brackets. */
export const isLoopback = (host: string): boolean => LOOPBACK.test(host);

const refuse = (message: string): never => {
  throw new ConfigurationError('BAD_CREDENTIALS', message);
};

const checkSecret = (name: string, secret: unknown): string | undefined => {
  if (secret === undefined) return undefined;
  const text = typeof secret === 'string' ? secret.trim() : undefined;
  const problem = shellSyntaxProblem(text ?? '');
  if (problem !== undefined) refuse(`${name}: ${problem}`);
  if (text !== undefined && text.length >= MIN_SECRET_LENGTH) return text;
  const found = text === undefined ? 'a value that is not a string' : 'a secret that is too short';
  return refuse(
    `${name}: found ${found}; expected at least ${MIN_SECRET_LENGTH} random characters, such as the output of ${SECRET_COMMANDS}`,
  );
};

const secretOf = (options: AccessOptions, env: Environment): ClusterSecret | undefined => {
  const read = (name: string): string | undefined => checkSecret(name, secretIn(env, name, refuse));
  const given = checkSecret('secret', options.secret);
  const secret = given ?? read(SECRET);
  const alternate = checkSecret('alternateSecret', options.alternateSecret) ?? (given === undefined ? read(ALTERNATE) : undefined);
  if (secret !== undefined) return new ClusterSecret(secret, alternate);
  if (alternate === undefined) return undefined;
  const [found, missing] = options.alternateSecret === undefined ? [ALTERNATE, SECRET] : ['alternateSecret', 'secret'];
  return refuse(`${found}: found without ${missing}; set that too, or instead`);
};

const insecurePortsIn = (env: Environment): readonly string[] => {
  const text = env[INSECURE]?.trim().toLowerCase() ?? '';
  if (['', '0', 'false'].includes(text)) return [];
  if (['1', 'true'].includes(text)) return PORTS;
  const names = text.split(',').map((name) => name.trim());
  if (names.every((name) => PORTS.includes(name as PortName))) return names;
  return refuse(`${INSECURE}: found an unknown value; expected 1 for all ports, or some of ${PORTS.join(', ')}, separated by commas`);
};

/** Reads the secret and the opt-out of a port. Throws `ConfigurationError` (`BAD_CREDENTIALS`), whose message never contains a secret. */
export const portAccessOf = (port: PortName, options: AccessOptions = {}, env: Environment = processEnvironment()): PortAccess => {
  const { insecure = insecurePortsIn(env).includes(port) } = options;
  if (typeof insecure !== 'boolean') refuse(`insecure: found a ${typeof insecure}; expected true or false`);
  return { secret: secretOf(options, env), isInsecure: insecure };
};

/** A way into a node: a port on which it listens, or a broker to which it connects. */
export interface Entrance {
  readonly port: PortName;
  /** Completes "anyone who can reach …". */
  readonly address: string;
  /** True if only this machine can reach it. */
  readonly isLocal: boolean;
  /** True if it asks its callers for a credential. */
  readonly isAuthenticated: boolean;
  /** How to set a credential. Default: the cluster's secret. */
  readonly remedy?: string;
}

/**
 * Enforces the rule for credentials: an entrance needs one, unless it is local or `SYNOD_INSECURE` names it. Every transport and the Redis
 * port describe themselves to this function before they serve. Throws `ConfigurationError` (`NO_CREDENTIALS`).
 *
 * The operator port always has a credential, because a node that was given none creates a token.
 */
export const checkEntrance = (entrance: Entrance, { isInsecure = false }: { readonly isInsecure?: boolean | undefined }): void => {
  const { port, address, remedy = `Set ${SECRET} to the same value on all nodes and clients; ${SECRET_COMMANDS} makes one` } = entrance;
  if (entrance.isAuthenticated || entrance.isLocal || isInsecure) return;
  throw new ConfigurationError(
    'NO_CREDENTIALS',
    `the ${port} port would admit anyone who can reach ${address}. ${remedy}. To leave it open, as when you upgrade a cluster that has no credentials, set ${INSECURE}=${port}, or ${INSECURE}=1 for all ports`,
  );
};
