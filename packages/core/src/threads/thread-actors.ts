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
import { gaugesOf } from '../operations/monitoring/group-status.js';
import type { BriefStatus } from '../status/group-status.js';
import { NO_HANDSHAKE } from '../transport/cluster-handshake-interface.js';
import type { FrameCodec } from '../transport/frame-codec.js';
import type { NodeIdentity } from '../wiring/injection-tokens.js';
import { get } from '../wiring/resolve-dependencies.js';
import { offloadableRoles, type WiredGroup, withoutContainers } from '../wiring/resolved-group.js';
import type { FromThread, WorkerInit } from './messages.js';
import { pack } from './packed-buffers.js';
import type { PortBatcher } from './port-batcher.js';
import { plainMessage } from './serialize.js';

/** Bytes of each frame that are reserved for the cluster-id header, which the main thread adds. */
const CLUSTER_ID_HEADER_BYTES = 1024;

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
  /** The frames for the next batch. Those for this node's roles in other threads are addressed to the node itself. */
  readonly #frames: { readonly to: string; readonly frame: Uint8Array }[] = [];
  /** The outbox for this node's roles in the main thread. */
  readonly #mainThreadOutbox: FrameOutbox;

  /** `all` lists every group that the worker has loaded. It runs only those named in `WorkerInit.groups`. */
  constructor(
    identity: NodeIdentity,
    all: readonly WiredGroup[],
    { generation, position, broadcasts, capabilities, groups, roles }: WorkerInit,
    systemParts: FromNode,
    private readonly portBatcher: PortBatcher<FromThread>,
    onFailure: (error: Error) => void,
  ) {
    const { self, topology } = identity;
    this.#self = self;
    const addresses = new AddressBook([...topology.nodes, self]);
    this.addresses = addresses;
    const codec = codecOf(identity, addresses, withoutContainers(all), [NODES_WIRE, HEARTBEAT_WIRE], NO_HANDSHAKE);
    this.#codec = codec;
    const send = (to: string, frame: Uint8Array): boolean => {
      this.#frames.push({ to, frame });
      void portBatcher.next;
      return true;
    };
    const outboxOf = (maxFrameBytes: number): FrameOutbox =>
      new FrameOutbox(
        { capabilities: { ...capabilities, maxFrameBytes }, send, broadcast: (frame) => send(EVERY_NODE, frame) },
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
      const { protocol } = resolved;
      const gauges = gaugesOf(resolved, { identity, addresses, system });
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
  deliverFrame(frame: Uint8Array, onDropped: () => void): void {
    const deliver = (envelope: Envelope): void => {
      if (envelope.from.node === this.#self) this.system.deliverLocal(envelope);
      else if (!this.system.deliver(envelope)) onDropped();
    };
    this.#codec.decode(frame, deliver, (why) => why !== 'plugin' && onDropped());
  }

  /** Returns the frames for the next batch, if any, including the queued messages for this node's roles in the main thread. */
  takeFrames(): FromThread['frames'] {
    this.#mainThreadOutbox.flush();
    const frames = this.#frames.splice(0);
    return frames.length === 0 ? undefined : { to: frames.map(({ to }) => to), bytes: pack(frames.map(({ frame }) => frame)) };
  }

  #mainThreadActors(): WorkerActors {
    return {
      handled: 0,
      queued: 0,
      has: (to) => to.node === this.#self && !this.actors.has(to),
      gauges: () => ({}),
      isFull: () => false,
      send: (envelope) => {
        if (!this.#codec.canEncode(envelope)) return this.portBatcher.add('local', plainMessage(envelope));
        this.#mainThreadOutbox.push(envelope);
        void this.portBatcher.next;
      },
    };
  }
}
