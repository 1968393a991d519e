import { isPlainName } from '../../wiring/name-validation.js';
import type { GroupPlacement } from '../messages/catalog.js';
import type { AdvertisedGroups, PeerAddress } from '../messages/directory.js';

/**
 * A pseudo node name: gossip carries the sender's list of groups as this pseudo node's "address". That is backward compatible, because
 * earlier releases ignore the address of an impossible node. With a new field, some would lose the rest of the frame, and with a new
 * message, all would log warnings.
 */
const GROUPS = '@groups';

/**
 * Encodes a list of groups as the address of a pseudo node, so that it fits into address gossip. Sending even an empty list shows peers
 * that this node's release can answer requests for its groups.
 */
export const advertisement = (groups: readonly GroupPlacement[]): PeerAddress => ({
  node: GROUPS,
  at: groups.map(({ name, members }) => [name, ...members].join(' ')).join('\n'),
  moves: 0,
});

const parse = (advertised: string): readonly GroupPlacement[] =>
  advertised
    .split('\n')
    .map((line) => line.split(' '))
    .filter((names) => names.every(isPlainName))
    .map(([name = '', ...members]) => ({ name, members }));

/**
 * The groups that other members run and that do not include this node. They are persisted, so they stay known while these members are down.
 */
export class ForeignGroups {
  /** The encoded list of groups that each node last gossiped, unless it was empty. */
  readonly #advertised: Map<string, string>;
  readonly #legacy = new Set<string>();

  constructor(stored: readonly AdvertisedGroups[] = []) {
    this.#advertised = new Map(stored.map(({ node, groups }) => [node, groups]));
  }

  get stored(): readonly AdvertisedGroups[] {
    return [...this.#advertised].map(([node, groups]) => ({ node, groups }));
  }

  get groups(): readonly GroupPlacement[] {
    return [...new Set(this.#advertised.values())].flatMap(parse);
  }

  /** The nodes whose release is too old to list its groups on request. */
  get legacyNodes(): readonly string[] {
    return [...this.#legacy];
  }

  /**
   * Records the list of groups that `node` gossiped, which is encoded as one of its `addresses`. Returns true if the list has changed, and
   * so must be persisted.
   */
  learn(node: string, addresses: readonly PeerAddress[]): boolean {
    const advertised = addresses.find((address) => address.node === GROUPS)?.at;
    if (advertised === undefined) this.#legacy.add(node);
    else this.#legacy.delete(node);
    if (advertised === undefined || advertised === (this.#advertised.get(node) ?? '')) return false;
    if (advertised === '') this.#advertised.delete(node);
    else this.#advertised.set(node, advertised);
    return true;
  }

  forget(node: string): void {
    this.#advertised.delete(node);
    this.#legacy.delete(node);
  }
}
