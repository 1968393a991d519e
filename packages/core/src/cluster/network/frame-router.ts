import type { SchedulerLike, Subscription } from 'rxjs';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { AddressBook } from '../../actor/address.js';
import type { Envelope } from '../../actor/envelope.js';
import type { Meter } from '../../actor/meter.js';
import type { Outbox } from '../../actor/system-dependencies.js';
import type { Tracer } from '../../actor/tracer.js';
import type { NodeEventSink } from '../../api/node-event.js';
import { withIgnoredFastMessages } from '../../consensus/multi-paxos/ignored-fast-messages.js';
import { acceptedSenders } from '../../consensus/multi-paxos/relays.js';
import type { ConnectionDiagnosis } from '../../status/diagnosis-codes.js';
import type { ClusterIdHandshake } from '../../transport/cluster-handshake-interface.js';
import { type ForwardToThread, FrameCodec, type FrameRefusal, type GroupWire, kindsOf } from '../../transport/frame-codec.js';
import type { Transport, TransportStatus } from '../../transport/transport.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import type { RoleDefinition } from '../../wiring/protocol.js';
import { fingerprintOf, type ResolvedGroup } from '../../wiring/resolved-group.js';
import { FrameOutbox, oversizedMessageText } from './frame-outbox.js';

/** Time in ms for which a rejected frame is reported as a possible cause of unavailability. */
const REFUSAL_TTL_MS = 10_000;
/** Time in ms for which an oversized message is reported. A candidate may wait over a minute before it requests a large vote again. */
const OVERSIZED_TTL_MS = 120_000;
/** Min interval in ms between the replies that send this node's cluster id to one sender of rejected frames. */
const MIN_REPLY_INTERVAL_MS = 100;
/** Max number of senders that receive such a reply in one interval. */
const MAX_REPLIES_PER_INTERVAL = 16;

interface Refusal {
  readonly at: number;
  readonly detail: string;
}

/**
 * The node's message bus: routes frames between this node's actors and the transport, in both directions. Tracks which peers are connected,
 * and which frames were dropped and why.
 */
export class FrameRouter {
  readonly peers: Record<string, 'connected' | 'disconnected'> = {};
  readonly whyDisconnected: Record<string, string> = {};
  readonly disconnectDiagnoses: Record<string, ConnectionDiagnosis> = {};
  readonly #lostAt = new Map<string, number>();
  onConnectionLost: (node: string) => void = () => {};
  /** The nodes that have received a reply in the current interval. A busy sender must not use up the replies of the others. */
  readonly #repliedTo = new Set<string>();
  #replyIntervalEnd = Number.NEGATIVE_INFINITY;
  #lastRefusal: Refusal | undefined;
  #lastOversized: Refusal | undefined;
  #lastHandshakeRefusal: Refusal | undefined;

  constructor(
    private readonly transport: Transport,
    private readonly scheduler: SchedulerLike,
    private readonly meter: Pick<Meter, 'count'>,
    private readonly eventReporter: NodeEventSink,
    private readonly tracer: Tracer,
  ) {}

  createOutbox(codec: FrameCodec): Outbox {
    return new FrameOutbox(
      this.transport,
      codec,
      (parts) => this.#onNotSent(parts),
      (envelope) => this.#onTooLarge(envelope),
      ({ to, message }) =>
        this.#onRefused('role', `the ${to.role} of ${to.group} on ${to.node} cannot receive the response ${message.kind}`),
    );
  }

  /** The reason why this node recently rejected a frame, if that rejection indicates a real problem. */
  get refusal(): string | undefined {
    return this.#ifRecent(this.#lastRefusal);
  }

  /** Falls back to a failed cluster-id handshake, which is briefly normal for new nodes and clients. */
  get refusalOrHandshakeFailure(): string | undefined {
    return this.refusal ?? this.#ifRecent(this.#lastHandshakeRefusal);
  }

  /** Describes a message that this node recently could not send because of its size. */
  get oversizedMessage(): string | undefined {
    return this.#ifRecent(this.#lastOversized, OVERSIZED_TTL_MS);
  }

  #ifRecent({ at, detail }: Refusal = { at: Number.NEGATIVE_INFINITY, detail: '' }, ttlMs = REFUSAL_TTL_MS): string | undefined {
    return this.scheduler.now() - at < ttlMs ? detail : undefined;
  }

  watchTransportStatus(): Subscription {
    return this.transport.status$.subscribe((status) => this.#onStatus(status));
  }

  /** Returns the time when the connection to `node` was last lost; implements `ActorContext.lostAt`. */
  connectionLostAt(node: string): number | undefined {
    return this.#lostAt.get(node);
  }

  /** Drops the connection state of a node that the transport has forgotten. */
  forget(node: string): void {
    this.#lostAt.delete(node);
    delete this.peers[node];
    delete this.whyDisconnected[node];
    delete this.disconnectDiagnoses[node];
  }

  deliverTo(system: ActorSystem, codec: FrameCodec): Subscription {
    const deliver = (envelope: Envelope): void => {
      if (system.deliver(envelope)) return;
      this.meter.count('messages.dropped');
      if (this.tracer.messages) this.tracer.drop(envelope, 'the queue is full');
    };
    const refuse = (why: FrameRefusal, detail: string, replyTo?: string): void => {
      this.#onRefused(why, detail);
      if (replyTo !== undefined) this.#replyWithHeader(replyTo, why, codec);
    };
    return this.transport.inbound$.subscribe((frame) => codec.decode(frame, deliver, refuse, this.transport.capabilities.maxFrameBytes));
  }

  /**
   * Replies with this node's cluster-id header over the connection that a rejected frame came from. That is the only way to reach a node of
   * another cluster, because frames sent to its name go to this cluster's node of that name. A transport with one-way links can only
   * try the name.
   */
  #replyWithHeader(node: string, why: FrameRefusal, codec: FrameCodec): void {
    const now = this.scheduler.now();
    if (now >= this.#replyIntervalEnd) {
      this.#replyIntervalEnd = now + MIN_REPLY_INTERVAL_MS;
      this.#repliedTo.clear();
    }
    if (this.#repliedTo.has(node) || this.#repliedTo.size >= MAX_REPLIES_PER_INTERVAL) return;
    this.#repliedTo.add(node);
    if (this.transport.answer !== undefined) this.transport.answer(codec.clusterIdFrame(node));
    else if (why === 'cluster') this.transport.send(node, codec.clusterIdFrame(node));
  }

  #onStatus(status: TransportStatus): void {
    if (status.status === 'connected' || status.status === 'disconnected') {
      const wasConnected = this.peers[status.node] === 'connected';
      this.peers[status.node] = status.status;
      delete this.whyDisconnected[status.node];
      delete this.disconnectDiagnoses[status.node];
      if (status.status === 'disconnected' && status.diagnosis !== undefined) this.disconnectDiagnoses[status.node] = status.diagnosis;
      if (status.status === 'disconnected' && status.reason !== undefined) this.whyDisconnected[status.node] = status.reason;
      if (status.status === 'disconnected' && wasConnected) {
        this.#lostAt.set(status.node, this.scheduler.now());
        this.onConnectionLost(status.node);
      }
    }
    // Do not report a frame to an unknown node if addresses are discovered dynamically. The condition is then transient: the node is no
    // longer a member, or has not advertised its address yet.
    if (status.status === 'dropped' && status.diagnosis?.code === 'UNKNOWN_NODE' && this.transport.reach !== undefined) return;
    this.eventReporter.emit({ event: 'transport', ...status });
  }

  #onRefused(why: FrameRefusal, detail: string): void {
    this.meter.count(`frames.refused.${why}`);
    if (this.tracer.messages) this.tracer.dropFrame(`${why}: ${detail}`);
    // Nodes may differ in their plug-ins.
    if (why === 'plugin') return;
    const refusal = { at: this.scheduler.now(), detail };
    if (why === 'introduction') {
      this.#lastHandshakeRefusal = refusal;
      return;
    }
    this.#lastRefusal = refusal;
    this.eventReporter.warnOfRefusal(`${why}: ${detail}`, refusal.at);
  }

  #onNotSent(parts: readonly { readonly envelope: Envelope }[]): void {
    this.meter.count('frames.dropped');
    if (this.tracer.messages) for (const { envelope } of parts) this.tracer.drop(envelope, 'the transport did not take it');
  }

  #onTooLarge(envelope: Envelope): void {
    if (this.tracer.messages) this.tracer.drop(envelope, 'too large');
    this.meter.count('messages.too-large');
    const detail = oversizedMessageText(envelope, this.transport.capabilities.maxFrameBytes);
    this.#lastOversized = { at: this.scheduler.now(), detail };
    this.eventReporter.warnOnce('message too large', detail);
  }
}

/** Builds the codec for this node's frames, from the `builtIn` groups, the program's groups, and the messages that each role accepts. */
export const codecOf = (
  { self, cluster }: NodeIdentity,
  addresses: AddressBook,
  groups: readonly ResolvedGroup[],
  builtIn: readonly GroupWire[],
  clusterIdHandshake: ClusterIdHandshake,
  forwardToThread?: ForwardToThread,
): FrameCodec => {
  // Thousands of groups may use the same protocol, so they share one list of its roles' messages.
  const cache: { readonly definitions: readonly RoleMessages[]; readonly roles: GroupWire['roles'] }[] = [];
  const rolesOf = (given: readonly RoleDefinition[], extendedRoles: readonly string[] | undefined): GroupWire['roles'] => {
    const definitions = given.map((role): RoleMessages => {
      const { name, messages, later, plugins } = role;
      return { name, messages, later, plugins, senders: acceptedSenders(role, extendedRoles) };
    });
    const cached = cache.find((each) => acceptSameMessages(each.definitions, definitions));
    if (cached !== undefined) return cached.roles;
    const roles = definitions.map(({ name, messages, later = {}, senders, plugins }) => ({
      name,
      kinds: kindsOf(withIgnoredFastMessages(name, messages), senders),
      later: kindsOf(later, senders),
      plugins,
    }));
    cache.push({ definitions, roles });
    return roles;
  };
  const wires = groups.map(({ group, protocol, topology, extendedRoles }) => ({
    name: group.name,
    fingerprint: fingerprintOf({ group, protocol, topology }),
    roles: rolesOf(protocol.roles, extendedRoles),
    pluginNames: protocol.wireName === undefined ? undefined : protocol.name.split('+').slice(1),
  }));
  return new FrameCodec(self, cluster, addresses, [...builtIn, ...wires], clusterIdHandshake, forwardToThread);
};

type RoleMessages = Pick<RoleDefinition, 'name' | 'messages'> & { readonly [Key in 'later' | 'senders' | 'plugins']: RoleDefinition[Key] };

const ROLE_FIELDS = ['name', 'messages', 'later', 'senders', 'plugins'] as const;

const acceptSameMessages = (some: readonly RoleMessages[], others: readonly RoleMessages[]): boolean =>
  some.length === others.length && some.every((role, i) => ROLE_FIELDS.every((field) => role[field] === others[i]?.[field]));
