import { type Random, randomHex, systemRandom } from '../actor/random.js';
import type { NodeIdentity } from './injection-tokens.js';
import { isMemberOrJoining } from './resolved-group.js';

const MAX_NODE_NAME_LENGTH = 64;

/**
 * Returns the node's identity on the network (`Transport.self`). Several clients may have the same name, such as replicas of a program that
 * share a configuration. Each client therefore appends random digits, so that it never receives messages meant for another. Members keep
 * their names.
 */
export const onNetwork = (identity: NodeIdentity, random: Random = systemRandom()): NodeIdentity => {
  const { self } = identity;
  if (isMemberOrJoining(identity)) return identity;
  const digits = randomHex(random, 4);
  return { ...identity, self: `${self.slice(0, MAX_NODE_NAME_LENGTH - digits.length - 1)}-${digits}` };
};

/**
 * Like `onNetwork`, for a transport whose credentials are bound to the configured name. The suffix follows a dot, so that servers can
 * recover that name (`ClientInstance`). A name that leaves no room for the suffix is kept.
 */
export const withInstanceName = (identity: NodeIdentity): NodeIdentity => {
  const { self } = identity;
  const name = `${self}.${randomHex(systemRandom(), 4)}`;
  return isMemberOrJoining(identity) || name.length > MAX_NODE_NAME_LENGTH ? identity : { ...identity, self: name };
};
