import { ActorError } from '../../actor/actor-error.js';
import { MalformedError } from '../../encoding/byte-reader-writer.js';
import { ConfigurationError, StorageError } from '../../errors.js';

/** The node, group and protocol of a role that is recovering its stored data. Used in the error message if recovery fails. */
export interface Reader {
  readonly node: string;
  readonly group: string;
  /** Name of the protocol that the group is currently configured with. */
  readonly protocol: string;
}

/**
 * Explains an error from a role that could not recover its stored data. The data does not record which protocol wrote it, and no protocol
 * can read another's, so a changed protocol is the first suspect. Malformed data yields a `ConfigurationError` with the code
 * `CHANGED_PROTOCOL`.
 */
export const explainRecoveryError = (error: Error, { node, group, protocol }: Reader): Error => {
  const remedy = `If the group used another protocol before, switch back to it: the data is unchanged. ${HOW_TO_CHANGE}`;
  if (error instanceof StorageError && error.code === 'UNKNOWN_FORMAT')
    return new StorageError(error.code, `${error.message}. ${remedy}`, { cause: error });
  const cause = error instanceof ActorError ? error.cause : error;
  if (!(cause instanceof MalformedError)) return error;
  const problem = `${protocol} cannot read the data that node ${node} has for group ${group} (${cause.message})`;
  return new ConfigurationError('CHANGED_PROTOCOL', `${problem}. ${remedy}`, { cause });
};

const HOW_TO_CHANGE = 'To change it, add a group with the new protocol, and migrate the state (docs/change-a-deployment.md)';
