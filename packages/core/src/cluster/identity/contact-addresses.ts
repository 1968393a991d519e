import { addressesOfKind } from '../../transport/dual-address.js';
import type { Transport } from '../../transport/transport.js';
import { SWAP } from '../../transport/transport-swap-interface.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';

/** Returns `identity` with the addresses that suit its transport, which are names if it finds nodes by name. */
export const withAddressesFor = (transport: Transport, identity: NodeIdentity): NodeIdentity => {
  const { self, join, seeds, namesByAddress } = identity;
  if (namesByAddress === undefined) return identity;
  // During an automatic swap, some members may be reachable only at their addresses.
  const findsByName = !transport[SWAP]?.isAutomatic && addressesOfKind(transport.reachedAt ?? '', transport.kind).includes(self);
  const addressOf = (at: string): string => (findsByName ? (namesByAddress.get(at) ?? at) : at);
  return { ...identity, ...(join && { join: [...new Set(join.map(addressOf))] }), ...(seeds && { seeds: seeds.map(addressOf) }) };
};
