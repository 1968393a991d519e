import { ConfigurationError, StorageError, SynodError } from '@synod/core';
import { legacyText } from '@synod/core/internal/text';
import type { NodeSettings } from './node-settings.js';
import { ConfigError } from './settings/config-error.js';

const textOf = (thrown: unknown): string => {
  const message = thrown instanceof Error ? thrown.message : String(thrown);
  return thrown instanceof SynodError ? `${thrown.code}: ${message}` : message;
};

/** True if the node could not open its operator port. The transports report their ports with a diagnosis. */
const isOperatorPortError = (error: unknown): error is ConfigurationError =>
  error instanceof ConfigurationError && error.code === 'CANNOT_LISTEN' && error.diagnosis === undefined;

/** Adds the node to an error and, to a storage error, its data directory. */
export const nodeFailure = (thrown: unknown, { self, directory }: NodeSettings, what = 'failed'): Error =>
  new Error(`node ${self} ${what}${thrown instanceof StorageError ? `, with its data in ${directory}` : ''}: ${textOf(thrown)}`);

/** Rewords an error from starting or restoring a node, so that it names the variable to correct, if there is one. */
export const startFailure = (thrown: unknown, settings: NodeSettings): Error => {
  if (thrown instanceof ConfigError) return thrown;
  if (!(thrown instanceof SynodError)) return nodeFailure(thrown, settings, 'did not start');
  const { code, cause, diagnosis } = thrown;
  if (cause instanceof ConfigError) return cause;
  // A port may become free, so these two are failures that a supervisor retries.
  if (isOperatorPortError(thrown))
    return new Error(
      `SYNOD_OPERATOR: ${textOf(cause ?? thrown)}; expected a free port of this machine, such as SYNOD_OPERATOR=127.0.0.1:7301`,
    );
  if (diagnosis?.code === 'CANNOT_LISTEN')
    return new Error(`${textOf(thrown)}. The address comes from SYNOD_PEERS, unless you set another, such as SYNOD_LISTEN=0.0.0.0:7101`);
  if (code === 'BAD_TLS') return new ConfigError(legacyText.withTlsVariables(textOf(cause ?? thrown)));
  const variables = VARIABLES_BY_CODE[code];
  if (variables !== undefined) return new ConfigError(`${variables}: ${textOf(thrown)}`);
  const { message } = nodeFailure(thrown, settings, 'did not start');
  return thrown instanceof ConfigurationError && code !== 'CANNOT_JOIN' ? new ConfigError(message) : new Error(message);
};

const VARIABLES_BY_CODE: Readonly<Record<string, string>> = {
  BAD_ENDPOINT: 'SYNOD_PEERS',
  CHANGED_ACCEPTORS: "SYNOD_PEERS, SYNOD_ROLES, or the program's protocol or quorums changed",
  FOREIGN_STORAGE: 'SYNOD_CLUSTER, SYNOD_NODE or SYNOD_DATA',
  NOT_EMPTY: 'SYNOD_DATA',
  SAME_CLUSTER: 'SYNOD_CLUSTER',
};
