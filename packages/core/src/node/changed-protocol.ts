import { ActorError } from '../actor/actor-error.js';
import { MalformedError } from '../encoding/bytes.js';
import { ConfigurationError, StorageError } from '../errors.js';

/** Whose data a role reads as it is made. */
export interface Reader {
  readonly node: string;
  readonly group: string;
  /** The name of the protocol that the group is given now. */
  readonly protocol: string;
}

/**
 * What went wrong, where a role could not be made of the data that it found. These do not say which protocol wrote them, and no protocol can read those of
 * another: so that is the first thing to think of. `ConfigurationError` has the code `CHANGED_PROTOCOL`.
 */
export const whyUnreadable = (error: Error, { node, group, protocol }: Reader): Error => {
  const way = `If the group had another protocol before, give that back: the data are as they were. ${HOW_TO_CHANGE}`;
  if (error instanceof StorageError && error.code === 'UNKNOWN_FORMAT')
    return new StorageError(error.code, `${error.message}. ${way}`, { cause: error });
  const cause = error instanceof ActorError ? error.cause : error;
  if (!(cause instanceof MalformedError)) return error;
  const what = `${protocol} cannot read the data that node ${node} has of group ${group} (${cause.message})`;
  return new ConfigurationError('CHANGED_PROTOCOL', `${what}. ${way}`, { cause });
};

const HOW_TO_CHANGE = 'To change it, add a group with the new protocol, and take the state over (docs/change-a-deployment.md)';
