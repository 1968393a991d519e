import { ConfigurationError } from '../../errors.js';
import { addressesOfKind } from '../../transport/dual-address.js';
import type { Transport } from '../../transport/transport.js';
import { SWAP } from '../../transport/transport-swap-interface.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import { isPlainName } from '../../wiring/name-validation.js';

/** Parses the option `foundWith`. Throws `ConfigurationError` (`BAD_OPTION`). */
export const parseFoundWith = (option: unknown): NonNullable<NodeIdentity['foundWith']> => {
  if (option === 'none') return option;
  const refuse = (): never => {
    throw new ConfigurationError(
      'BAD_OPTION',
      `"foundWith" is ${JSON.stringify(option)}. Pass 'none', or every node that may hold data, such as ['a', 'b', 'c', 'd=tcp://10.0.0.4:7101']`,
    );
  };
  if (!Array.isArray(option) || option.length === 0) return refuse();
  return option.map((entry: unknown) => {
    const [, node = '', at] = (typeof entry === 'string' && /^([^=]+)(?:=(.+))?$/.exec(entry)) || [];
    return isPlainName(node) ? { node, at } : refuse();
  });
};

/**
 * Returns `identity` with the addresses that suit its transport, which are names if it finds nodes by name. A joining node also joins through
 * the nodes of `foundWith`. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const withAddressesFor = (transport: Transport, identity: NodeIdentity): NodeIdentity => {
  const { self, join, seeds, foundWith, namesByAddress } = identity;
  if (foundWith === undefined && namesByAddress === undefined) return identity;
  if (foundWith !== undefined && transport.identify === undefined)
    throw new ConfigurationError(
      'BAD_OPTION',
      `the transport of node ${self} has a fixed set of peers, so it cannot ask the nodes of "foundWith". Remove that option, or use a transport that supports membership changes`,
    );
  // During an automatic swap, some members may be reachable only at their addresses.
  const findsByName = !transport[SWAP]?.isAutomatic && addressesOfKind(transport.reachedAt ?? '', transport.kind).includes(self);
  const addressOf = (at: string): string => (findsByName ? (namesByAddress?.get(at) ?? at) : at);
  const listed = typeof foundWith === 'object' ? foundWith.map(({ node, at }) => ({ node, at: findsByName ? node : at })) : undefined;
  const further = listed?.flatMap(({ node, at }) => (node === self ? [] : (at ?? []))) ?? [];
  return {
    ...identity,
    ...(join && { join: [...new Set([...join.map(addressOf), ...further])] }),
    ...(seeds && { seeds: seeds.map(addressOf) }),
    ...(listed && { foundWith: listed }),
  };
};
