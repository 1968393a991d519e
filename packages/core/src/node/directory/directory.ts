import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import type { Role } from '../../actor/react.js';
import { SmallState } from '../../consensus/small-state.js';
import type { Topology } from '../../wiring/topology.js';
import { advertisement, ForeignGroups } from './foreign-groups.js';
import { GroupNames } from './group-names.js';
import { encodeKept, type Kept } from './kept.js';
import {
  type AskCluster,
  type Cluster,
  DIRECTORY,
  type DirectoryMessage,
  foundersOf,
  type GroupMembers,
  type Heard,
  type Listening,
  type MembersTold,
  type News,
  type Probed,
  type Reaches,
  type Tell,
  type ToNode,
} from './messages.js';
import { Places } from './places.js';
import { Seeds } from './seeds.js';

/** Interval in ms between polls of a responsive node. */
const EVERY = 30_000;
/** Initial delay in ms before an unanswered poll is retried. It doubles each time, up to `EVERY`. */
const RETRY = 1_000;
/** Time in ms for which updates are batched before they are passed on. */
const GATHER = 50;
/** Number of unanswered polls (about eight minutes) after which a non-member is evicted. */
const GIVE_UP = 20;

/** The facts about its node that the directory needs. */
export interface About {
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

interface Asked {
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
  readonly #places: Places;
  readonly #seeds: Seeds;
  readonly #asked = new Map<string, Asked>();
  /** The time of each client's last request. */
  readonly #clients = new Map<string, number>();
  readonly #state: SmallState;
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
    private readonly effects: Effects<DirectoryMessage | ToNode>,
    private readonly about: About,
    before: News & Partial<Kept> = { places: [], groups: [] },
    seeds: readonly string[] = [],
  ) {
    this.#self = context.self.node;
    this.#hasLeft = before.hasLeft ?? false;
    this.#isKept = before.founders !== undefined;
    this.#groups = new GroupNames(about.topology.nodes, about.groups);
    for (const each of before.groups) this.#groups.learn(each);
    this.#foreign = new ForeignGroups(before.advertised?.filter(({ node }) => this.#groups.has(node)));
    this.#places = new Places(context, effects, this.#groups, about.given, before.places);
    this.#seeds = new Seeds(context, effects, seeds);
    this.#state = new SmallState(effects, () => encodeKept(this.#kept));
  }

  start(): void {
    for (const each of this.#groups.changed) this.#tellGroup(each);
    this.#places.start();
    if (this.about.joined && !this.#isKept) this.#keep();
    this.#show();
  }

  listening({ at }: Listening): void {
    this.#at = at;
    this.#isListening = true;
    this.#appear();
    this.#ask();
  }

  checkpointed(): void {
    this.#state.checkpointed();
  }

  // ── other nodes ────────────────────────────────────────────────────────────────────────────────────────────────────

  tell({ ask, places, groups }: Tell, from: Address): void {
    const { node } = from;
    if (ask === 'nothing') this.#asked.set(node, { unanswered: 0, due: this.context.now() + EVERY });
    const learned = this.#learn({ places, groups }, node);
    if ((this.#groups.has(node) || this.#places.has(node)) && this.#foreign.learn(node, places)) this.#keep();
    if (ask === 'again') this.#places.follow(node);
    if (ask !== 'nothing') this.#send(node, 'nothing');
    if (ask !== 'nothing' && !this.#places.has(node)) this.#clients.set(node, this.context.now());
    if (learned) this.#passOn(ask === 'nothing' ? undefined : node);
    else this.#show();
  }

  askCluster(_: AskCluster, from: Address): void {
    this.effects.send(from, { kind: 'cluster', founders: foundersOf(this.about.topology), ...this.#news });
  }

  /** Ignores a late reply to a join request; this node already has the information. */
  cluster(_: Cluster): void {}

  membersTold({ group, membership }: MembersTold): void {
    if (this.#learn({ places: [], groups: [{ group, membership }] }, this.#self)) this.#passOn();
  }

  reaches({ node, reaches }: Reaches): void {
    this.#places.reaches(node, reaches);
  }

  probed(result: Probed): void {
    const isIsolated = !this.#otherMembers.some((node) => this.#isResponsive(node));
    this.#seeds.probed(result, isIsolated);
    if (!('node' in result) || !this.#places.found(result.node, result.at, this.#isResponsive(result.node))) return;
    this.#asked.set(result.node, { unanswered: 0, due: this.context.now() });
    this.#ask();
  }

  askTimer(): void {
    this.#ask();
  }

  /** Polls the nodes that are due, and sets the timer for the next poll. */
  #ask(): void {
    const now = this.context.now();
    for (const [node, since] of this.#clients) if (now - since > 2 * EVERY || this.#places.has(node)) this.#clients.delete(node);
    let next = now + EVERY;
    for (const node of this.#others()) {
      let asked = this.#asked.get(node);
      if (asked === undefined) this.#asked.set(node, (asked = { unanswered: 0, due: now }));
      if (asked.due <= now) {
        if (asked.unanswered >= GIVE_UP && !this.#groups.has(node)) {
          this.#forget(node);
          continue;
        }
        if (asked.unanswered > 0 || this.#places.isUnreached(node)) this.#places.follow(node);
        const ask = asked.unanswered > 0 ? 'again' : 'answer';
        this.#send(node, ask);
        asked.due = now + Math.min(EVERY, RETRY * 2 ** asked.unanswered++);
      }
      next = Math.min(next, asked.due);
    }
    const isResponsive = (node: string): boolean => this.#isResponsive(node);
    if (!this.#otherMembers.every(isResponsive)) next = Math.min(next, this.#seeds.probe(isResponsive));
    this.#show();
    this.effects.startTimer('ask', Math.max(GATHER, next - now), { kind: 'askTimer' });
  }

  /**
   * Sends this node's directory state to `node`. Only members advertise their groups to each other; a client requests the catalog when it
   * needs it.
   */
  #send(node: string, ask: Tell['ask']): void {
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
    const others = new Set([...this.#groups.members, ...this.#places.nodes]);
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
    this.effects.startTimer('ask', GATHER, { kind: 'askTimer' });
  }

  // ── updates ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Merges received addresses and memberships. Returns true if anything was new. */
  #learn({ places, groups }: News, from: string): boolean {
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
    for (const place of places) isNew = this.#places.learn(place, from) || isNew;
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
    const isTold = this.about.takesPart && !this.#hasLeft;
    if (this.#places.appear(isTold ? this.#at : undefined)) this.#keep();
  }

  #forget(node: string): void {
    this.#asked.delete(node);
    this.#places.forget(node);
    this.#foreign.forget(node);
  }

  #show(): void {
    const silent = [...this.#asked.keys()].filter((node) => !this.#isResponsive(node));
    const { groups: foreignGroups, legacyNodes } = this.#foreign;
    this.context.gauges.heard = { ...this.#news, silent, foreignGroups, legacyNodes } satisfies Heard;
  }

  // ── persistence ────────────────────────────────────────────────────────────────────────────────────────────────────

  get #news(): News {
    return { places: this.#places.told, groups: this.#groups.changed };
  }

  get #kept(): Kept {
    const { joined, takesPart, topology } = this.about;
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
    this.effects.persist(encodeKept(this.#kept));
    this.#state.persisted();
  }
}
