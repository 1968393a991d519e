import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import { parseDualAddress } from '../../transport/dual-address.js';
import { type DirectoryOutput, isPeerAddress, type PeerAddress } from '../messages/directory.js';
import type { GroupMemberIndex } from './group-member-index.js';

/**
 * Min interval in ms at which this node corrects gossip that gives a wrong address for it. Without a limit, two nodes with the same name
 * would correct each other endlessly.
 */
const MIN_CORRECTION_INTERVAL_MS = 30_000;

/**
 * Address manager: tracks the address that each node advertises, and passes it to the transport.
 *
 * An address from the program is replaced only when it stops working and a probe finds the node at its advertised address: the configured
 * one may be a tunnel, and the advertised one may be stale.
 */
export class PeerAddresses {
  readonly #advertised = new Map<string, PeerAddress>();
  /** The nodes whose addresses the program gave to the transport. */
  readonly #configured: Set<string>;
  /** The address that the transport was last instructed to use for each node, since this node started. */
  readonly #inUse = new Map<string, string>();
  /** Nodes that the transport cannot reach, although they may be able to reach this one. */
  readonly #unreachable = new Set<string>();
  readonly #self: string;
  /** Time when this node last overrode a wrong address that peers gossiped for it. Used to rate-limit such corrections. */
  #correctedAt = Number.NEGATIVE_INFINITY;
  #warned = false;

  /**
   * `configured` are the nodes whose addresses the program gave to the transport. `before` are the addresses known at startup, from storage
   * or from joining. The address of `joinedThrough` is configured too, but it may be that of a service, which later leads to another node.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<DirectoryOutput>,
    private readonly groups: GroupMemberIndex,
    configured: readonly string[],
    before: readonly PeerAddress[],
    private readonly joinedThrough?: string,
  ) {
    this.#self = context.self.node;
    this.#configured = new Set(joinedThrough === undefined ? configured : [...configured, joinedThrough]);
    for (const address of before) if (isPeerAddress(address)) this.#advertised.set(address.node, address);
  }

  start(): void {
    for (const node of this.#configured) if (!this.groups.needs(node) && node !== this.#self) this.forget(node);
    for (const { node } of this.#advertised.values()) if (!this.#configured.has(node)) this.#useAddress(node);
  }

  /** All nodes with an advertised address, or one that a probe found. */
  get nodes(): Iterable<string> {
    return [...this.#advertised.keys(), ...this.#inUse.keys()];
  }

  has(node: string): boolean {
    return this.#advertised.has(node);
  }

  /** The addresses to gossip: this node's and the members'. */
  get addressesToGossip(): readonly PeerAddress[] {
    return [...this.#advertised.values()].filter(({ node }) => node === this.#self || this.groups.needs(node));
  }

  /** Sets this node's advertised address; undefined withdraws it. Returns true if a new address was set. */
  advertiseSelf(at: string | undefined): boolean {
    const known = this.#advertised.get(this.#self);
    if (at === undefined) this.#advertised.delete(this.#self);
    if (at === undefined || known?.at === at) return false;
    this.#advertised.set(this.#self, { node: this.#self, at, moves: known === undefined ? 0 : known.moves + 1 });
    return true;
  }

  /** Merges an address gossiped by the node `from`. Returns true if it was new. */
  learn(address: PeerAddress, from: string): boolean {
    if (!isPeerAddress(address)) return false;
    const { node, at, moves } = address;
    const known = this.#advertised.get(node);
    if (node === this.#self) {
      if (known === undefined || moves < known.moves || (moves === known.moves && at === known.at)) return false;
      // Gossip has a conflicting address record for this node: either this node lost its data and peers remember a later record, or two
      // nodes share this name. Two such nodes would correct each other endlessly, so corrections are rate-limited.
      const now = this.context.now();
      if (now - this.#correctedAt < MIN_CORRECTION_INTERVAL_MS) return false;
      this.#correctedAt = now;
      this.#advertised.set(node, { node, at: known.at, moves: at === known.at ? moves : moves + 1 });
      return true;
    }
    // Accept a non-member's address only from that node itself.
    if (node !== from && !this.groups.needs(node)) return false;
    if (known !== undefined && known.moves >= moves) return false;
    this.#advertised.set(node, address);
    if (!this.#configured.has(node)) this.#useAddress(node);
    else if (this.#unreachable.has(node)) this.probeAdvertised(node);
    return true;
  }

  setReachable(node: string, reaches: boolean): void {
    if (reaches) this.#unreachable.delete(node);
    else if (!this.#unreachable.has(node)) {
      this.#unreachable.add(node);
      this.probeAdvertised(node);
    }
  }

  isUnreachable(node: string): boolean {
    return this.#unreachable.has(node);
  }

  /**
   * Called when `node` is unreachable at the address in use. If the node has advertised another address, asks the transport which node
   * answers there. A dual address is probed even if it is in use, because the wrong half may have been selected.
   */
  probeAdvertised(node: string): void {
    const address = this.#advertised.get(node);
    if (address === undefined) return;
    const mayBeElsewhere = address.moves > 0 || !this.#configured.has(node) || node === this.joinedThrough;
    if (mayBeElsewhere && (this.#inUse.get(node) !== address.at || parseDualAddress(address.at)))
      this.effects.send(this.context.address('node'), { kind: 'probe', at: address.at });
  }

  /**
   * Called when a connection attempt (probe) found `node` at the address `at`. Switches the transport to that address if the node
   * advertises it or is unresponsive at its current one. Returns true if it switched.
   */
  onProbeSuccess(node: string, at: string, isResponsive: boolean): boolean {
    return (!isResponsive || this.#advertised.get(node)?.at === at) && this.#useAddress(node, at);
  }

  forget(node: string): void {
    for (const known of [this.#advertised, this.#inUse, this.#configured, this.#unreachable]) known.delete(node);
    this.effects.send(this.context.address('node'), { kind: 'forget', node });
  }

  #useAddress(node: string, at = this.#advertised.get(node)?.at): boolean {
    if (node === this.#self || at === undefined || this.#inUse.get(node) === at) return false;
    this.#inUse.set(node, at);
    this.effects.send(this.context.address('node'), { kind: 'reach', node, at });
    return true;
  }

  warnIfUnknown(node: string): void {
    if (this.#warned || this.has(node) || this.#configured.has(node) || !this.groups.has(node) || this.groups.wasRemoved(node)) return;
    this.#warned = true;
    this.context.logger.warn(
      `node ${node} has not advertised an address, so this node can only reply to it. If it is running, configure its transport with the host name of its machine, or run a version of Synod on it that advertises addresses`,
    );
  }
}
