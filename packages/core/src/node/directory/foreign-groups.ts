import { isPlainName } from '../../wiring/names.js';
import type { GroupPlacement } from '../catalog/messages.js';
import type { AdvertisedGroups, PeerAddress } from './messages.js';

/**
 * Pseudo node name under which groups are advertised as an address. Every earlier release ignores the address of a node that cannot exist,
 * whereas some lose the rest of the frame after a new field, and all warn about a new message.
 */
const GROUPS = '@groups';

/** Returns the `PeerAddress` that advertises these groups. Even without groups, it shows that the sender has a catalog. */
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
  /** Each node's last advertisement, unless it was empty. */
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

  /** The nodes that run a release without a catalog. */
  get legacyNodes(): readonly string[] {
    return [...this.#legacy];
  }

  /** Records the advertisement among the places that `node` sent. Returns true if `stored` has changed. */
  learn(node: string, places: readonly PeerAddress[]): boolean {
    const advertised = places.find((place) => place.node === GROUPS)?.at;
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
