import type { Actor } from '../../actor/actor.js';
import { type Address, AddressBook, EVERY_NODE } from '../../actor/address.js';
import type { Elsewhere } from '../../actor/elsewhere.js';
import type { Envelope } from '../../actor/envelope.js';
import { ActorSystem, recoveredOf, type SystemParts } from '../../actor/system.js';
import type { FrameCodec } from '../../transport/frame.js';
import { NO_INTRODUCTIONS } from '../../transport/introductions.js';
import type { NodeIdentity } from '../../wiring/tokens.js';
import { NODES_WIRE } from '../directory/messages.js';
import { FrameOutbox } from '../frame-outbox.js';
import type { LeadingNode } from '../leading-node.js';
import { decorated, get, rolesApart, rolesOn, type WiredGroup, withoutContainers } from '../parts.js';
import { PULSES_WIRE } from '../pulses/messages.js';
import { codecOf } from '../traffic.js';
import type { Beginning } from './messages.js';

/** Bytes of a frame that are left for the introduction of its node. */
const INTRODUCTION = 1024;

/** Where messages of a thread go that are not for its own actors. */
export interface WaysOut {
  /** A frame for that node: for this one, if a role of it runs in the other thread. */
  frame(to: string, frame: Uint8Array): void;
  /** Call `flush` soon. */
  soon(): void;
  /** A message that no frame can carry. */
  local(envelope: Envelope): void;
}

type FromNode = Omit<SystemParts, 'node' | 'generation' | 'position' | 'addresses' | 'outbox' | 'elsewhere' | 'broadcasts'>;

/** The actors of some groups of a node. Those that take the requests of callers stay with these, in the other thread. */
export class ThreadActors {
  readonly addresses: AddressBook;
  readonly actors = new Set<Address>();
  readonly leading: LeadingNode;
  readonly system: ActorSystem;
  readonly #codec: FrameCodec;
  readonly #self: string;
  /** For roles of this node in the other thread. */
  readonly #home: FrameOutbox;

  /** `all`: the groups of which `beginning` names some. */
  constructor(
    identity: NodeIdentity,
    all: readonly WiredGroup[],
    { generation, position, broadcasts, capabilities, groups, roles }: Beginning,
    given: FromNode,
    private readonly out: WaysOut,
    failed: (error: Error) => void,
  ) {
    const { self, topology } = identity;
    this.#self = self;
    const addresses = new AddressBook([...topology.nodes, self]);
    this.addresses = addresses;
    const codec = codecOf(identity, addresses, withoutContainers(all), [NODES_WIRE, PULSES_WIRE], NO_INTRODUCTIONS);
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
    const system = new ActorSystem({ ...parts, outbox: outboxOf(capabilities.maxFrameBytes - INTRODUCTION) }, failed);
    this.system = system;
    const wired = all.filter(({ group }) => groups.has(group.name));
    const leaderOf: LeadingNode['leaderOf'] = ({ group, protocol }) => {
      const gauges = rolesOn(identity, protocol).map(({ name }) => [name, system.gauges(addresses.of(self, group.name, name))]);
      return (protocol.brief ?? protocol.status)(Object.fromEntries(gauges)).leader as string | undefined;
    };
    this.leading = { identity, groups: withoutContainers(wired), addresses, system, scheduler: given.scheduler, leaderOf };
    for (const { group, protocol, container } of wired)
      for (const role of rolesApart(identity, protocol)) {
        const address = addresses.of(self, group.name, role.name);
        this.actors.add(address);
        // The cast is safe: an actor gets only the messages that its role declares.
        const actor = decorated(get(container, role.actor) as Actor, container, role.name);
        system.add(address, actor, recoveredOf(roles, `${group.name}/${role.name}`));
      }
  }

  /** A frame of another node, or of a role of this one in the other thread. */
  read(frame: Uint8Array, refused: (detail: string) => void): void {
    const deliver = (envelope: Envelope): void => {
      if (envelope.from.node === this.#self) this.system.take(envelope);
      else if (!this.system.deliver(envelope)) refused('the queue is full');
    };
    this.#codec.decode(frame, deliver, (_, detail) => refused(detail));
  }

  /** What roles of this node are told in the other thread leaves now. */
  flush(): void {
    this.#home.flush();
  }

  #elsewhere(): Elsewhere {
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
