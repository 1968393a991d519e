import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import type { Role } from '../../actor/react.js';
import { EagerCheckpointer } from '../../consensus/eager-checkpointer.js';
import type { Topology } from '../../wiring/topology.js';
import { type DirectoryRecord, encodeDirectoryRecord } from './directory-record.js';
import { advertisement, ForeignGroups } from './foreign-groups.js';
import { GroupNames } from './group-names.js';
import {
  DIRECTORY,
  type DirectoryMessage,
  type DirectoryOutput,
  type DirectoryView,
  foundersOf,
  type Gossip,
  type GossipState,
  type GroupMembers,
  type MembershipUpdate,
  type ProbeResult,
  type Reachability,
  type TopologyRequest,
  type TopologyResponse,
  type TransportStarted,
} from './messages.js';
import { PeerAddresses } from './peer-addresses.js';
import { Seeds } from './seeds.js';

/** Interval in ms between polls of a responsive node. */
const POLL_INTERVAL_MS = 30_000;
/** Initial delay in ms before an unanswered poll is retried. It doubles each time, up to `POLL_INTERVAL_MS`. */
const INITIAL_RETRY_DELAY_MS = 1_000;
/** Time in ms for which updates are batched before they are passed on. */
const UPDATE_BATCH_DELAY_MS = 50;
/** Number of unanswered polls (about eight minutes) after which a non-member is evicted. */
const MAX_UNANSWERED_POLLS = 20;

/** The facts about its node that the directory needs. */
export interface DirectoryContext {
  /** The cluster's initial topology. */
  readonly topology: Topology;
  /** The nodes whose addresses the program has given to the transport. */
  readonly given: readonly string[];
  /** This node's groups, each with its initial members. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  /** True if this node is a member or may become one. Other nodes must then be able to reach it, and it persists the initial topology. */
  readonly takesPart: boolean;
  /** True if the program does not specify the initial topology, so the node persists it even before any membership change. */
  readonly joined: boolean;
}

interface PollState {
  unanswered: number;
  /** Time of the next poll. */
  due: number;
}

/**
 * Peer discovery: gossips the addresses of the cluster's nodes, and persists them. Any node can therefore move to a new address, and a new
 * node needs the address of only one member. After a membership change, the directory also persists the cluster's initial topology.
 */
export class Directory implements Role<DirectoryMessage> {
  readonly #groups: GroupNames;
  readonly #foreign: ForeignGroups;
  readonly #peerAddresses: PeerAddresses;
  readonly #seeds: Seeds;
  readonly #asked = new Map<string, PollState>();
  /** The time of each client's last request. */
  readonly #clients = new Map<string, number>();
  readonly #state: EagerCheckpointer;
  readonly #self: string;
  readonly #isKept: boolean;
  #isListening = false;
  #at: string | undefined;
  /** True if this node was a member with its current data directory, and has been removed. */
  #hasLeft: boolean;

  /**
   * `before` is the persisted state, or the state received from the node that this one joined through. `seeds` are the addresses in the
   * `join` option.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<DirectoryMessage | DirectoryOutput>,
    private readonly directoryContext: DirectoryContext,
    before: GossipState & Partial<DirectoryRecord> = { places: [], groups: [] },
    seeds: readonly string[] = [],
  ) {
    this.#self = context.self.node;
    this.#hasLeft = before.hasLeft ?? false;
    this.#isKept = before.founders !== undefined;
    this.#groups = new GroupNames(directoryContext.topology.nodes, directoryContext.groups);
    for (const each of before.groups) this.#groups.learn(each);
    this.#foreign = new ForeignGroups(before.advertised?.filter(({ node }) => this.#groups.has(node)));
    this.#peerAddresses = new PeerAddresses(context, effects, this.#groups, directoryContext.given, before.places);
    this.#seeds = new Seeds(context, effects, seeds);
    this.#state = new EagerCheckpointer(effects, () => encodeDirectoryRecord(this.#kept));
  }

  start(): void {
    for (const each of this.#groups.changed) this.#tellGroup(each);
    this.#peerAddresses.start();
    if (this.directoryContext.joined && !this.#isKept) this.#keep();
    this.#show();
  }

  listening({ at }: TransportStarted): void {
    this.#at = at;
    this.#isListening = true;
    this.#appear();
    this.#ask();
  }

  checkpointed(): void {
    this.#state.checkpointed();
  }

  // ── other nodes ────────────────────────────────────────────────────────────────────────────────────────────────────

  tell({ ask, places, groups }: Gossip, from: Address): void {
    const { node } = from;
    if (ask === 'nothing') this.#asked.set(node, { unanswered: 0, due: this.context.now() + POLL_INTERVAL_MS });
    const learned = this.#learn({ places, groups }, node);
    if ((this.#groups.has(node) || this.#peerAddresses.has(node)) && this.#foreign.learn(node, places)) this.#keep();
    if (ask === 'again') this.#peerAddresses.follow(node);
    if (ask !== 'nothing') this.#send(node, 'nothing');
    if (ask !== 'nothing' && !this.#peerAddresses.has(node)) this.#clients.set(node, this.context.now());
    if (learned) this.#passOn(ask === 'nothing' ? undefined : node);
    else this.#show();
  }

  askCluster(_: TopologyRequest, from: Address): void {
    this.effects.send(from, { kind: 'cluster', founders: foundersOf(this.directoryContext.topology), ...this.#news });
  }

  /** Ignores a late reply to a join request; this node already has the information. */
  cluster(_: TopologyResponse): void {}

  membersTold({ group, membership }: MembershipUpdate): void {
    if (this.#learn({ places: [], groups: [{ group, membership }] }, this.#self)) this.#passOn();
  }

  reaches({ node, reaches }: Reachability): void {
    this.#peerAddresses.reaches(node, reaches);
  }

  probed(result: ProbeResult): void {
    const isIsolated = !this.#otherMembers.some((node) => this.#isResponsive(node));
    this.#seeds.probed(result, isIsolated);
    if (!('node' in result) || !this.#peerAddresses.found(result.node, result.at, this.#isResponsive(result.node))) return;
    this.#asked.set(result.node, { unanswered: 0, due: this.context.now() });
    this.#ask();
  }

  askTimer(): void {
    this.#ask();
  }

  /** Polls the nodes that are due, and sets the timer for the next poll. */
  #ask(): void {
    const now = this.context.now();
    for (const [node, since] of this.#clients)
      if (now - since > 2 * POLL_INTERVAL_MS || this.#peerAddresses.has(node)) this.#clients.delete(node);
    let next = now + POLL_INTERVAL_MS;
    for (const node of this.#others()) {
      let asked = this.#asked.get(node);
      if (asked === undefined) this.#asked.set(node, (asked = { unanswered: 0, due: now }));
      if (asked.due <= now) {
        if (asked.unanswered >= MAX_UNANSWERED_POLLS && !this.#groups.has(node)) {
          this.#forget(node);
          continue;
        }
        if (asked.unanswered > 0 || this.#peerAddresses.isUnreached(node)) this.#peerAddresses.follow(node);
        const ask = asked.unanswered > 0 ? 'again' : 'answer';
        this.#send(node, ask);
        asked.due = now + Math.min(POLL_INTERVAL_MS, INITIAL_RETRY_DELAY_MS * 2 ** asked.unanswered++);
      }
      next = Math.min(next, asked.due);
    }
    const isResponsive = (node: string): boolean => this.#isResponsive(node);
    if (!this.#otherMembers.every(isResponsive)) next = Math.min(next, this.#seeds.probe(isResponsive));
    this.#show();
    this.effects.startTimer('ask', Math.max(UPDATE_BATCH_DELAY_MS, next - now), { kind: 'askTimer' });
  }

  /**
   * Sends this node's directory state to `node`. Only members advertise their groups to each other; a client requests the catalog when it
   * needs it.
   */
  #send(node: string, ask: Gossip['ask']): void {
    const { places, groups } = this.#news;
    const own = this.#groups.has(this.#self) && this.#groups.has(node) ? this.#groups.without(node) : [];
    this.effects.send(this.context.address(DIRECTORY, node), { kind: 'tell', ask, places: [...places, advertisement(own)], groups });
  }

  /** True if this node polls `node`, and no request to it has gone unanswered long enough to be retried. */
  #isResponsive(node: string): boolean {
    const asked = this.#asked.get(node);
    return asked !== undefined && asked.unanswered <= 1;
  }

  get #otherMembers(): readonly string[] {
    return [...this.#groups.members].filter((node) => node !== this.#self);
  }

  #others(): Iterable<string> {
    const others = new Set([...this.#groups.members, ...this.#peerAddresses.nodes]);
    others.delete(this.#self);
    return others;
  }

  /** Persists an update and gossips it to all nodes except `told`, which already has it. */
  #passOn(told?: string): void {
    this.#keep();
    this.#show();
    const now = this.context.now();
    for (const [node, asked] of this.#asked) if (node !== told) asked.due = now;
    for (const node of this.#clients.keys()) if (node !== told) this.#send(node, 'nothing');
    this.effects.startTimer('ask', UPDATE_BATCH_DELAY_MS, { kind: 'askTimer' });
  }

  // ── updates ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Merges received addresses and memberships. Returns true if anything was new. */
  #learn({ places, groups }: GossipState, from: string): boolean {
    let isNew = false;
    const before = this.#groups.members;
    for (const each of groups) {
      if (!this.#groups.learn(each)) continue;
      isNew = true;
      this.#tellGroup(each);
    }
    if (isNew) {
      const isMember = this.#groups.has(this.#self);
      this.#hasLeft = !isMember && (this.#hasLeft || before.has(this.#self));
      for (const node of before) if (!this.#groups.has(node) && node !== this.#self) this.#forget(node);
      this.#appear();
    }
    for (const place of places) isNew = this.#peerAddresses.learn(place, from) || isNew;
    return isNew;
  }

  /**
   * Passes a group's membership to the local node. Not every node executes the log, and one that lost its data would not know which nodes
   * to fetch the log from.
   */
  #tellGroup(members: GroupMembers): void {
    this.effects.send(this.context.address('node'), { kind: 'members', ...members });
  }

  /** Records the address that the transport reports for this node, and publishes it unless the node is a client or was removed. */
  #appear(): void {
    if (!this.#isListening) return;
    const isTold = this.directoryContext.takesPart && !this.#hasLeft;
    if (this.#peerAddresses.appear(isTold ? this.#at : undefined)) this.#keep();
  }

  #forget(node: string): void {
    this.#asked.delete(node);
    this.#peerAddresses.forget(node);
    this.#foreign.forget(node);
  }

  #show(): void {
    const silent = [...this.#asked.keys()].filter((node) => !this.#isResponsive(node));
    const { groups: foreignGroups, legacyNodes } = this.#foreign;
    this.context.gauges.heard = { ...this.#news, silent, foreignGroups, legacyNodes } satisfies DirectoryView;
  }

  // ── persistence ────────────────────────────────────────────────────────────────────────────────────────────────────

  get #news(): GossipState {
    return { places: this.#peerAddresses.told, groups: this.#groups.changed };
  }

  get #kept(): DirectoryRecord {
    const { joined, takesPart, topology } = this.directoryContext;
    const isNeeded = takesPart && (joined || this.#groups.changed.length > 0);
    return {
      ...this.#news,
      founders: isNeeded ? foundersOf(topology) : undefined,
      hasLeft: this.#hasLeft,
      advertised: this.#foreign.stored,
    };
  }

  /** Persists the directory's state. Later messages wait until it is durable. */
  #keep(): void {
    this.effects.persist(encodeDirectoryRecord(this.#kept));
    this.#state.persisted();
  }
}
