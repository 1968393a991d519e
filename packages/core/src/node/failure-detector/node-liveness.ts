import type { NodeHeartbeat } from '../../actor/actor.js';
import type { Address, AddressBook } from '../../actor/address.js';
import { react } from '../../actor/react.js';
import type { ActorSystem } from '../../actor/system.js';
import type { NodeLost } from '../../wiring/protocol.js';
import type { NodeIdentity } from '../../wiring/tokens.js';
import { isMemberOrJoining, type ResolvedGroup, rolesOn } from '../startup/parts.js';
import { FailureDetector } from './failure-detector.js';
import { FAILURE_DETECTOR, HEARTBEAT_GROUP, type HeartbeatMessage, type HeartbeatTimer } from './messages.js';

/**
 * Node liveness: connects the failure detector (`FailureDetector`) to the rest of its node. A node runs one only if some role of its groups needs
 * liveness information.
 */
export class NodeLiveness {
  #failureDetector: FailureDetector | undefined;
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
    if (!isMemberOrJoining(identity) || !areWanted) return;
    const actor = react<HeartbeatMessage | HeartbeatTimer>((context, effects) => {
      this.#failureDetector = new FailureDetector(context, effects, topology.nodes, this.#listeners, () => this.changed());
      return this.#failureDetector;
    });
    // Heartbeats are urgent, or nodes would suspect each other whenever one of them is under heavy load.
    system.add(addresses.of(self, HEARTBEAT_GROUP, FAILURE_DETECTOR), actor as Parameters<ActorSystem['add']>[1], undefined, 'urgent');
  }

  /** Handles a lost connection to `node`, and notifies the roles that monitor other nodes. */
  lost(node: string): void {
    this.#failureDetector?.lost(node);
    this.watch();
    const message: NodeLost = { kind: 'nodeLost', node };
    for (const listener of this.#listeners) this.#system?.deliver({ from: listener, to: listener, message });
  }

  /** Marks this node as busy, so that failures are detected quickly; implements `ActorContext.watchNodes`. */
  watch(): void {
    if (this.#failureDetector?.watch() !== 'at once') return;
    const heart = this.addresses.of(this.identity.self, HEARTBEAT_GROUP, FAILURE_DETECTOR);
    this.#system?.deliver({ from: heart, to: heart, message: { kind: 'beatTimer' } });
  }

  /** Returns a peer's last sign of life; implements `ActorContext.pulseOf`. */
  of(node: string): NodeHeartbeat | undefined {
    return this.#failureDetector?.pulseOf(node);
  }

  /** Returns the raw heartbeat data behind `of` for each node, for later evaluation; see `FailureDetector.lastOf`. */
  last(nodes: readonly string[]): ReadonlyMap<string, readonly [life: number, at: number, stands: number]> {
    return new Map(
      nodes.flatMap((node) => {
        const last = this.#failureDetector?.lastOf(node);
        return last === undefined ? [] : [[node, last]];
      }),
    );
  }

  /** Time since which some node has been busy; see `FailureDetector.busySince`. */
  get busySince(): number | undefined {
    return this.#failureDetector?.busySince;
  }

  /** This node's current processing delay in ms; implements `ActorContext.lag`. */
  get lag(): number {
    return Math.max(this.#failureDetector?.lag ?? 0, this.#system?.delay ?? 0);
  }
}
