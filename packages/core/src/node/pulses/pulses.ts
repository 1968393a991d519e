import type { Pulse } from '../../actor/actor.js';
import type { Address, AddressBook } from '../../actor/address.js';
import { react } from '../../actor/react.js';
import type { ActorSystem } from '../../actor/system.js';
import type { NodeLost } from '../../wiring/protocol.js';
import type { NodeIdentity } from '../../wiring/tokens.js';
import { type ResolvedGroup, rolesOn, takesPart } from '../parts.js';
import { Heart } from './heart.js';
import { type Beat, type BeatTimer, HEART, PULSES } from './messages.js';

/**
 * Node liveness: connects the failure detector (`Heart`) to the rest of its node. A node runs one only if some role of its groups needs
 * liveness information.
 */
export class Pulses {
  #heart: Heart | undefined;
  #system: ActorSystem | undefined;
  readonly #listeners: readonly Address[];
  /** Called when the results of `last` or `busySince` may have changed. */
  changed: () => void = () => {};

  constructor(
    private readonly addresses: AddressBook,
    private readonly identity: NodeIdentity,
    private readonly groups: readonly ResolvedGroup[],
  ) {
    this.#listeners = groups.flatMap(({ group, protocol }) =>
      rolesOn(identity, protocol).flatMap(({ name, hearsOfNodes }) =>
        hearsOfNodes ? [addresses.of(identity.self, group.name, name)] : [],
      ),
    );
  }

  begin(system: ActorSystem): void {
    this.#system = system;
    const { addresses, identity } = this;
    const { self, topology } = identity;
    // Check all roles of the protocols, not only the local ones, because other nodes monitor this one whichever roles it has.
    const areWanted = this.groups.some(({ protocol }) => protocol.roles.some(({ hearsOfNodes }) => hearsOfNodes));
    if (!takesPart(identity) || !areWanted) return;
    const actor = react<Beat | BeatTimer>((context, effects) => {
      this.#heart = new Heart(context, effects, topology.nodes, this.#listeners, () => this.changed());
      return this.#heart;
    });
    // Heartbeats are urgent, or nodes would suspect each other whenever one of them is under heavy load.
    system.add(addresses.of(self, PULSES, HEART), actor as Parameters<ActorSystem['add']>[1], undefined, 'urgent');
  }

  /** Handles a lost connection to `node`, and notifies the roles that monitor other nodes. */
  lost(node: string): void {
    this.#heart?.lost(node);
    this.watch();
    const message: NodeLost = { kind: 'nodeLost', node };
    for (const listener of this.#listeners) this.#system?.deliver({ from: listener, to: listener, message });
  }

  /** Marks this node as busy, so that failures are detected quickly; implements `ActorContext.watchNodes`. */
  watch(): void {
    if (this.#heart?.watch() !== 'at once') return;
    const heart = this.addresses.of(this.identity.self, PULSES, HEART);
    this.#system?.deliver({ from: heart, to: heart, message: { kind: 'beatTimer' } });
  }

  /** Returns a peer's last sign of life; implements `ActorContext.pulseOf`. */
  of(node: string): Pulse | undefined {
    return this.#heart?.pulseOf(node);
  }

  /** Returns the raw heartbeat data behind `of` for each node, for later evaluation; see `Heart.lastOf`. */
  last(nodes: readonly string[]): ReadonlyMap<string, readonly [life: number, at: number, stands: number]> {
    return new Map(
      nodes.flatMap((node) => {
        const last = this.#heart?.lastOf(node);
        return last === undefined ? [] : [[node, last]];
      }),
    );
  }

  /** Time since which some node has been busy; see `Heart.busySince`. */
  get busySince(): number | undefined {
    return this.#heart?.busySince;
  }

  /** This node's current processing delay in ms; implements `ActorContext.lag`. */
  get lag(): number {
    return Math.max(this.#heart?.lag ?? 0, this.#system?.delay ?? 0);
  }
}
