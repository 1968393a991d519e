import type { Actor } from '../actor/actor.js';
import { ActorSystem, recoveredOf } from '../actor/actor-system.js';
import { type Address, AddressBook, EVERY_NODE } from '../actor/address.js';
import type { Envelope } from '../actor/envelope.js';
import type { SystemParts } from '../actor/system-dependencies.js';
import type { WorkerActors } from '../actor/worker-actors-interface.js';
import { NODES_WIRE } from '../cluster/messages/directory.js';
import { HEARTBEAT_WIRE } from '../cluster/messages/heartbeat.js';
import { FrameOutbox, oversizedMessageText } from '../cluster/network/frame-outbox.js';
import { codecOf } from '../cluster/network/frame-router.js';
import { decorated } from '../deployment/load-deployment.js';
import type { AdminContext } from '../operations/admin/admin-context.js';
import type { BriefStatus } from '../status/group-status.js';
import { NO_HANDSHAKE } from '../transport/cluster-handshake-interface.js';
import type { FrameCodec } from '../transport/frame-codec.js';
import type { NodeIdentity } from '../wiring/injection-tokens.js';
import { get } from '../wiring/resolve-dependencies.js';
import { offloadableRoles, rolesOn, type WiredGroup, withoutContainers } from '../wiring/resolved-group.js';
import type { WorkerInit } from './messages.js';

/** Bytes of each frame that are reserved for the cluster-id header, which the main thread adds. */
const CLUSTER_ID_HEADER_BYTES = 1024;

/** The callbacks through which a worker thread sends messages to actors outside it: on other nodes, or in other threads of this node. */
export interface WorkerOutputs {
  /** Sends a frame to node `to`, which is this node itself if the recipient role runs in another thread. */
  frame(to: string, frame: Uint8Array): void;
  /** Schedules a call of `ThreadActors.flush`, which sends the queued messages for roles in the main thread. */
  scheduleFlush(): void;
  /**
   * Posts a message to another thread of this node as a plain object. Used for messages that have no wire codec, and so cannot be put in a
   * frame.
   */
  local(envelope: Envelope): void;
}

type FromNode = Omit<SystemParts, 'node' | 'generation' | 'position' | 'addresses' | 'outbox' | 'elsewhere' | 'broadcasts'>;

/**
 * The actors that a worker runs for some of a node's groups. The roles that take callers' requests stay with the callers, in the main
 * thread.
 */
export class ThreadActors {
  readonly addresses: AddressBook;
  readonly actors = new Set<Address>();
  readonly adminContext: AdminContext;
  readonly system: ActorSystem;
  readonly #codec: FrameCodec;
  readonly #self: string;
  /** The outbox for this node's roles in the main thread. */
  readonly #mainThreadOutbox: FrameOutbox;

  /** `all` lists every group that the worker has loaded. It runs only those named in `WorkerInit.groups`. */
  constructor(
    identity: NodeIdentity,
    all: readonly WiredGroup[],
    { generation, position, broadcasts, capabilities, groups, roles }: WorkerInit,
    systemParts: FromNode,
    private readonly out: WorkerOutputs,
    onFailure: (error: Error) => void,
  ) {
    const { self, topology } = identity;
    this.#self = self;
    const addresses = new AddressBook([...topology.nodes, self]);
    this.addresses = addresses;
    const codec = codecOf(identity, addresses, withoutContainers(all), [NODES_WIRE, HEARTBEAT_WIRE], NO_HANDSHAKE);
    this.#codec = codec;
    const outboxOf = (maxFrameBytes: number): FrameOutbox =>
      new FrameOutbox(
        {
          capabilities: { ...capabilities, maxFrameBytes },
          send: (to, frame) => {
            out.frame(to, frame);
            return true;
          },
          broadcast: (frame) => {
            out.frame(EVERY_NODE, frame);
            return true;
          },
        },
        codec,
        () => {},
        (envelope) => systemParts.logger.warn(`message too large: ${oversizedMessageText(envelope, maxFrameBytes)}`),
      );
    this.#mainThreadOutbox = outboxOf(Number.POSITIVE_INFINITY);
    const parts = { ...systemParts, node: self, generation, position, addresses, broadcasts, elsewhere: this.#mainThreadActors() };
    const system = new ActorSystem({ ...parts, outbox: outboxOf(capabilities.maxFrameBytes - CLUSTER_ID_HEADER_BYTES) }, onFailure);
    this.system = system;
    const wired = all.filter(({ group }) => groups.has(group.name));
    const leaderOf: AdminContext['leaderOf'] = (resolved) => {
      const { group, protocol } = resolved;
      const gauges = Object.fromEntries(
        rolesOn(identity, resolved).map(({ name }) => [name, system.gauges(addresses.of(self, group.name, name))]),
      );
      const status: BriefStatus = protocol.brief?.(gauges) ?? protocol.status(gauges);
      return status.leader;
    };
    this.adminContext = { identity, groups: withoutContainers(wired), addresses, system, scheduler: systemParts.scheduler, leaderOf };
    for (const { container, ...resolved } of wired)
      for (const role of offloadableRoles(identity, resolved)) {
        const { group } = resolved;
        const address = addresses.of(self, group.name, role.name);
        this.actors.add(address);
        // The cast is safe: an actor receives only the messages that its role declares.
        const actor = decorated(get(container, role.actor) as Actor, container, role.name);
        system.add(address, actor, recoveredOf(roles, `${group.name}/${role.name}`));
      }
  }

  /** Decodes and delivers a frame from another node, or from one of this node's roles in the main thread. */
  deliverFrame(frame: Uint8Array, onDropped: (detail: string) => void): void {
    const deliver = (envelope: Envelope): void => {
      if (envelope.from.node === this.#self) this.system.deliverLocal(envelope);
      else if (!this.system.deliver(envelope)) onDropped('the queue is full');
    };
    this.#codec.decode(frame, deliver, (why, detail) => why !== 'plugin' && onDropped(detail));
  }

  /** Sends the queued messages for this node's roles in the main thread. */
  flush(): void {
    this.#mainThreadOutbox.flush();
  }

  #mainThreadActors(): WorkerActors {
    return {
      handled: 0,
      queued: 0,
      has: (to) => to.node === this.#self && !this.actors.has(to),
      gauges: () => ({}),
      isFull: () => false,
      send: (envelope) => {
        if (!this.#codec.canEncode(envelope)) return this.out.local(envelope);
        this.#mainThreadOutbox.push(envelope);
        this.out.scheduleFlush();
      },
    };
  }
}
