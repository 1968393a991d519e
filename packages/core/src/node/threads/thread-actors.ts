import type { Actor } from '../../actor/actor.js';
import { type Address, AddressBook, EVERY_NODE } from '../../actor/address.js';
import type { Envelope } from '../../actor/envelope.js';
import { ActorSystem, recoveredOf } from '../../actor/system.js';
import type { SystemParts } from '../../actor/system-parts.js';
import type { WorkerActors } from '../../actor/worker-actors.js';
import { NO_HANDSHAKE } from '../../transport/cluster-id-handshake.js';
import type { FrameCodec } from '../../transport/frame.js';
import type { NodeIdentity } from '../../wiring/tokens.js';
import type { AdminContext } from '../admin/admin-context.js';
import { NODES_WIRE } from '../directory/messages.js';
import { HEARTBEAT_WIRE } from '../failure-detector/messages.js';
import { FrameOutbox } from '../network/frame-outbox.js';
import { codecOf } from '../network/frame-router.js';
import { decorated, get, offloadableRoles, rolesOn, type WiredGroup, withoutContainers } from '../startup/parts.js';
import type { WorkerInit } from './messages.js';

/** Bytes of each frame that are reserved for the node's introduction (cluster-id header). */
const CLUSTER_ID_HEADER_BYTES = 1024;

/** The outputs for a worker's messages that are not addressed to its own actors. */
export interface WorkerOutputs {
  /** Sends a frame to node `to`, which is this node itself if the recipient role runs in another thread. */
  frame(to: string, frame: Uint8Array): void;
  /** Requests that `flush` be called soon. */
  soon(): void;
  /** Sends a local message that has no codec, and so cannot travel in a frame. */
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
  readonly leading: AdminContext;
  readonly system: ActorSystem;
  readonly #codec: FrameCodec;
  readonly #self: string;
  /** The outbox for this node's roles in the main thread. */
  readonly #home: FrameOutbox;

  /** `all` are all loaded groups; `beginning` names the ones to run. */
  constructor(
    identity: NodeIdentity,
    all: readonly WiredGroup[],
    { generation, position, broadcasts, capabilities, groups, roles }: WorkerInit,
    given: FromNode,
    private readonly out: WorkerOutputs,
    failed: (error: Error) => void,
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
        ({ to, message }) => given.logger.warn(`message too large: a ${message.kind} to ${to.node} exceeds ${maxFrameBytes} bytes`),
      );
    this.#home = outboxOf(Number.POSITIVE_INFINITY);
    const parts = { ...given, node: self, generation, position, addresses, broadcasts, elsewhere: this.#elsewhere() };
    const system = new ActorSystem({ ...parts, outbox: outboxOf(capabilities.maxFrameBytes - CLUSTER_ID_HEADER_BYTES) }, failed);
    this.system = system;
    const wired = all.filter(({ group }) => groups.has(group.name));
    const leaderOf: AdminContext['leaderOf'] = ({ group, protocol }) => {
      const gauges = rolesOn(identity, protocol).map(({ name }) => [name, system.gauges(addresses.of(self, group.name, name))]);
      return (protocol.brief ?? protocol.status)(Object.fromEntries(gauges)).leader as string | undefined;
    };
    this.leading = { identity, groups: withoutContainers(wired), addresses, system, scheduler: given.scheduler, leaderOf };
    for (const { group, protocol, container } of wired)
      for (const role of offloadableRoles(identity, protocol)) {
        const address = addresses.of(self, group.name, role.name);
        this.actors.add(address);
        // The cast is safe: an actor receives only the messages that its role declares.
        const actor = decorated(get(container, role.actor) as Actor, container, role.name);
        system.add(address, actor, recoveredOf(roles, `${group.name}/${role.name}`));
      }
  }

  /** Decodes and delivers a frame from another node, or from one of this node's roles in the main thread. */
  read(frame: Uint8Array, refused: (detail: string) => void): void {
    const deliver = (envelope: Envelope): void => {
      if (envelope.from.node === this.#self) this.system.take(envelope);
      else if (!this.system.deliver(envelope)) refused('the queue is full');
    };
    this.#codec.decode(frame, deliver, (_, detail) => refused(detail));
  }

  /** Sends the queued messages for this node's roles in the main thread. */
  flush(): void {
    this.#home.flush();
  }

  #elsewhere(): WorkerActors {
    return {
      handled: 0,
      queued: 0,
      has: (to) => to.node === this.#self && !this.actors.has(to),
      gauges: () => ({}),
      isFull: () => false,
      send: (envelope) => {
        if (!this.#codec.carries(envelope)) return this.out.local(envelope);
        this.#home.push(envelope);
        this.out.soon();
      },
    };
  }
}
