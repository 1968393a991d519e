import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import type { GroupNames } from './group-names.js';
import { type DirectoryOutput, isPeerAddress, type PeerAddress } from './messages.js';

/** Min interval in ms between corrections of this node's address as gossiped by other nodes. */
const MIN_CORRECTION_INTERVAL_MS = 30_000;

/**
 * Tracks the address that each node advertises, and passes it to the transport. An address from the program is replaced only when it stops
 * working and a probe finds the node at its advertised address: the configured one may be a tunnel, and the advertised one may be stale.
 */
export class PeerAddresses {
  readonly #places = new Map<string, PeerAddress>();
  /** The nodes whose addresses the program gave to the transport. */
  readonly #given: Set<string>;
  /** The address passed to the transport for each node, in this incarnation. */
  readonly #reached = new Map<string, string>();
  /** Nodes that the transport cannot reach, although they may be able to reach this one. */
  readonly #unreached = new Set<string>();
  readonly #self: string;
  /** Time when this node last corrected its own address in the gossip. */
  #corrected = Number.NEGATIVE_INFINITY;
  #warned = false;

  /** `given` are the nodes whose addresses the program gave to the transport. `before` are the addresses known before this incarnation. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<DirectoryOutput>,
    private readonly groups: GroupNames,
    given: readonly string[],
    before: readonly PeerAddress[],
  ) {
    this.#self = context.self.node;
    this.#given = new Set(given);
    for (const place of before) if (isPeerAddress(place)) this.#places.set(place.node, place);
  }

  start(): void {
    for (const node of this.#given) if (!this.groups.has(node) && node !== this.#self) this.forget(node);
    for (const { node } of this.#places.values()) if (!this.#given.has(node)) this.#reach(node);
  }

  /** All nodes with an advertised address, or one that a probe found. */
  get nodes(): Iterable<string> {
    return [...this.#places.keys(), ...this.#reached.keys()];
  }

  has(node: string): boolean {
    return this.#places.has(node);
  }

  /** The addresses to gossip: this node's and the members'. */
  get told(): readonly PeerAddress[] {
    return [...this.#places.values()].filter(({ node }) => node === this.#self || this.groups.has(node));
  }

  /** Sets this node's advertised address; undefined withdraws it. Returns true if a new address was set. */
  appear(at: string | undefined): boolean {
    const known = this.#places.get(this.#self);
    if (at === undefined) this.#places.delete(this.#self);
    if (at === undefined || known?.at === at) return false;
    this.#places.set(this.#self, { node: this.#self, at, moves: known === undefined ? 0 : known.moves + 1 });
    return true;
  }

  /** Merges an address gossiped by the node `from`. Returns true if it was new. */
  learn(place: PeerAddress, from: string): boolean {
    if (!isPeerAddress(place)) return false;
    const { node, at, moves } = place;
    const known = this.#places.get(node);
    if (node === this.#self) {
      if (known === undefined || moves < known.moves || (moves === known.moves && at === known.at)) return false;
      // Either this node lost its data and the others remember a higher move count, or two nodes share this name. In that case neither
      // yields, so corrections are rate-limited.
      const now = this.context.now();
      if (now - this.#corrected < MIN_CORRECTION_INTERVAL_MS) return false;
      this.#corrected = now;
      this.#places.set(node, { node, at: known.at, moves: at === known.at ? moves : moves + 1 });
      return true;
    }
    // Accept a non-member's address only from that node itself.
    if (node !== from && !this.groups.has(node)) return false;
    if (known !== undefined && known.moves >= moves) return false;
    this.#places.set(node, place);
    if (!this.#given.has(node)) this.#reach(node);
    else if (this.#unreached.has(node)) this.follow(node);
    return true;
  }

  /** Records whether the transport can reach `node` at its current address. */
  reaches(node: string, reaches: boolean): void {
    if (reaches) this.#unreached.delete(node);
    else if (!this.#unreached.has(node)) {
      this.#unreached.add(node);
      this.follow(node);
    }
  }

  isUnreached(node: string): boolean {
    return this.#unreached.has(node);
  }

  /** Handles a node whose current address does not work, by probing its advertised address if that may differ. */
  follow(node: string): void {
    const place = this.#places.get(node);
    if (place === undefined) this.#warn(node);
    else if ((place.moves > 0 || !this.#given.has(node)) && this.#reached.get(node) !== place.at)
      this.effects.send(this.context.address('node'), { kind: 'probe', at: place.at });
  }

  /** Handles a probe that found `node` at this address. Returns true if the transport switches to the address. */
  found(node: string, at: string, isResponsive: boolean): boolean {
    return (!isResponsive || this.#places.get(node)?.at === at) && this.#reach(node, at);
  }

  forget(node: string): void {
    for (const known of [this.#places, this.#reached, this.#given, this.#unreached]) known.delete(node);
    this.effects.send(this.context.address('node'), { kind: 'forget', node });
  }

  #reach(node: string, at = this.#places.get(node)?.at): boolean {
    if (node === this.#self || at === undefined || this.#reached.get(node) === at) return false;
    this.#reached.set(node, at);
    this.effects.send(this.context.address('node'), { kind: 'reach', node, at });
    return true;
  }

  #warn(node: string): void {
    if (this.#warned || this.#given.has(node) || !this.groups.has(node)) return;
    this.#warned = true;
    this.context.logger.warn(
      `node ${node} has not advertised an address, so this node can only reply to it. Configure its transport with the host name of its machine, or run a version of Synod on it that advertises addresses`,
    );
  }
}
