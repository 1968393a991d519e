import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Replica } from '../../../../replication/replica.js';
import type { WatchStatus } from '../../../../status/watch-status.js';
import { Kind } from '../../messages/kinds.js';
import { endOfSession, WATCH_POLL_MS, type WatchLane, type WatchRequest } from '../../messages/watches.js';
import type { ChangePageRequest, MultiPaxosMessage } from '../../messages.js';
import type { LeaderContact, ReadableReplica } from '../../shared/replica-probes.js';
import { ParkedReads } from './parked-reads.js';
import { ReplicaSession, type Unsent } from './replica-session.js';
import { SliceScheduler } from './slice-scheduler.js';
import { MAX_PARKED_BYTES, WatchBudget } from './watch-budget.js';

const TICKS_PER_POLL = 2;
const TICK_MS = WATCH_POLL_MS / TICKS_PER_POLL;
/** A session ends after this many ticks without a request. Ticks are counted, so that a pause of this process ends none. */
const MAX_SILENT_TICKS = 40;
/**
 * No further results are sent while this many bytes of them have not arrived. Heartbeats and ordinary calls would wait behind them on this
 * node's link.
 */
const MAX_BYTES_IN_FLIGHT = 256 * 1024;
/** The approximate time in ms that the transport needs for a response and the next request. It is charged, but cannot be measured here. */
const RESPONSE_MS = 0.025;
/** The load in the status is the average over this many ticks. */
const LOAD_TICKS = 8;
/**
 * Node heartbeats do not show that an idle leader has been replaced. After this time in ms it is woken, so that it must prove that it leads.
 */
const WAKE_LEADER_AFTER_MS = 4000;
/** If it still sends no heartbeat, this node stops trusting it after this time in ms. */
const WAKE_FOLLOWER_AFTER_MS = 5000;
/** Approximate memory in bytes of a session without subscriptions. */
const SESSION_BYTES = 1024;
/** Watches may use this fraction of the node's memory budget, up to `MAX_PARKED_BYTES`. */
const MEMORY_BUDGET_FRACTION = 1 / 8;

export type WatchedReplica = Pick<Replica, 'next' | 'version' | 'changes'>;

/** The watch sessions of one replica. It serves them only while it keeps up with a leader, so that their clients otherwise move on. */
export class WatchSessions {
  /** By the client's node. */
  readonly #sessions = new Map<string, ReplicaSession>();
  readonly #due = new Set<ReplicaSession>();
  readonly #reads: ParkedReads;
  readonly #lanes: Readonly<Record<WatchLane, SliceScheduler>>;
  #ticks = 0;
  #bytesInFlight = 0;
  /** Identify the state that the results and read sets belong to. */
  #restores = 0;
  #version = 0;
  #load = { fraction: 0, at: 0, usedMs: 0 };

  /** `leaderContact` is undefined if the node has no leader role. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: WatchedReplica,
    private readonly readable: ReadableReplica,
    private readonly leaderContact: (() => LeaderContact | undefined) | undefined,
  ) {
    const budget = context.shared?.(WatchBudget) ?? new WatchBudget();
    const maxBytes = Math.min(
      MAX_PARKED_BYTES,
      Math.floor((context.memory?.budgetBytes ?? Number.POSITIVE_INFINITY) * MEMORY_BUDGET_FRACTION),
    );
    this.#reads = new ParkedReads(replica, (query) => readable.queries.outcomeOf(query), budget, maxBytes);
    const scheduler = (lane: WatchLane) => new SliceScheduler(context, effects, lane, budget.shares[lane], this.#reads, readable);
    this.#lanes = { prompt: scheduler('prompt'), sweep: scheduler('sweep') };
  }

  get status(): WatchStatus | undefined {
    const { subscriptions: parked, bytes, maxBytes } = this.#reads;
    const clients = this.#sessions.size;
    return clients === 0 ? undefined : { parked, clients, bytes, maxBytes, load: Math.round(1000 * this.#load.fraction) / 1000 };
  }

  onRequest({ reader: id, slot: atLeast }: ChangePageRequest, request: WatchRequest, client: Address): void {
    this.#refuseIfReplaced();
    const known = this.#sessions.get(client.node);
    const session = known?.id === id ? known : request.seq === 0 ? this.#open(client, id) : undefined;
    if (request.closes) return session && this.#close(session);
    if (session === undefined) return this.effects.send(client, endOfSession(id, 'refused', 0));
    if (request.seq < session.received) return;
    if (request.seq > session.received || (request.seq > 0 && request.token !== session.token)) return this.#refuse(session);
    this.#releaseInFlight(session);
    session.onRequest(request, atLeast);
    this.#sendResults();
    // The client sends no further changes before the acknowledgement, so that does not wait for a slice.
    if (session.isPolling && (request.seq === 0 || request.added.length + request.removed.length > 0)) this.#respond(session);
    this.#lanes.prompt.schedule(this.replica.next);
  }

  onSliceTimer(lane: WatchLane): void {
    this.#refuseIfReplaced();
    this.#lanes[lane].onTurn();
    this.#sendResults();
    this.#lanes[lane].schedule(this.replica.next);
  }

  onTickTimer(): void {
    this.#refuseIfReplaced();
    const { next } = this.replica;
    const { leaders, learners } = this.readable.membershipView;
    const commit = this.#commit;
    const contact = this.leaderContact?.();
    // The leader's replica serves the ordinary reads of clients, so it is as current as a watch must be.
    const mayLag = contact?.leader === this.context.self.node || !leaders.every((node) => learners.includes(node));
    for (const session of this.#sessions.values()) {
      const isFresh = session.freshness.passes(next, commit === undefined ? undefined : Math.max(commit, session.atLeast), mayLag);
      if (++session.idleTicks >= MAX_SILENT_TICKS || !isFresh) this.#refuse(session);
      else if (session.idleTicks < TICKS_PER_POLL) continue;
      else if (session.isPolling) this.#respond(session);
      // A client that has vanished must not hold up the others.
      else this.#releaseInFlight(session);
    }
    this.#sendResults();
    if (++this.#ticks % TICKS_PER_POLL === 0) this.#reads.sweep++;
    if (this.#ticks % TICKS_PER_POLL === 0 && contact !== undefined) this.#limitQuiescence(contact);
    if (this.#ticks % LOAD_TICKS === 0) this.#measureLoad();
    this.#lanes.prompt.schedule(next);
    this.#lanes.sweep.schedule(next);
    if (this.#sessions.size > 0) this.#startTick();
  }

  #limitQuiescence({ leader, idleMs }: LeaderContact): void {
    const wake = (node: string): void => this.effects.send(this.context.address('leader', node), { kind: Kind.endQuiescence });
    if (idleMs >= WAKE_LEADER_AFTER_MS) wake(leader);
    if (idleMs >= WAKE_FOLLOWER_AFTER_MS) wake(this.context.self.node);
  }

  /** The slots below this one are known to be chosen. Undefined if the replica cannot serve watches. */
  get #commit(): number | undefined {
    const { queries, retention } = this.readable;
    if (retention.isDormant || !queries.isReadyAt(0)) return undefined;
    return this.#followsLeader ? this.leaderContact?.()?.commit : 0;
  }

  get #followsLeader(): boolean {
    return this.leaderContact !== undefined && this.readable.membershipView.leaders.includes(this.context.self.node);
  }

  #open(client: Address, id: number): ReplicaSession | undefined {
    const previous = this.#sessions.get(client.node);
    if (previous !== undefined) this.#close(previous);
    if (this.readable.retention.isDormant) this.readable.retention.redirectProposer(client.node);
    if (this.#commit === undefined || !this.#reads.charge(SESSION_BYTES, this.#reads.maxBytes)) return undefined;
    const session = new ReplicaSession(client, id, this.context.random.uint32(), this.#reads, this.#due);
    this.#sessions.set(client.node, session);
    if (this.#sessions.size === 1) this.#setWatched(true);
    return session;
  }

  #close(session: ReplicaSession): void {
    session.close();
    this.#releaseInFlight(session);
    this.#reads.charge(-SESSION_BYTES);
    this.#sessions.delete(session.client.node);
    if (this.#sessions.size === 0) this.#setWatched(false);
  }

  #setWatched(isWatched: boolean): void {
    this.replica.changes.isWatched = isWatched;
    this.readable.queries.onProgress = isWatched ? () => this.#lanes.prompt.schedule(this.replica.next) : undefined;
    this.#measureLoad();
    if (isWatched) this.#startTick();
    else this.effects.stopTimer('synod:watchTick');
  }

  #startTick(): void {
    // In an idle cluster, only the nodes' heartbeats show that the leader is reachable, and they would be a second apart.
    if (this.#followsLeader) this.context.watchNodes?.();
    this.effects.startTimer('synod:watchTick', TICK_MS, { kind: Kind.watchTickTimer });
  }

  /** Sends the results of the sessions that have waited longest. */
  #sendResults(): void {
    if (this.#due.size === 0) return;
    const began = this.context.now();
    let responses = 0;
    for (const session of this.#due) {
      if (this.#bytesInFlight >= MAX_BYTES_IN_FLIGHT) break;
      if (!session.isPolling) continue;
      const unsent = session.takeUnsent();
      this.#bytesInFlight += session.bytesInFlight;
      this.#respond(session, unsent);
      responses++;
    }
    this.#lanes.prompt.charge(began, this.context.now() - began + responses * RESPONSE_MS);
  }

  #releaseInFlight(session: ReplicaSession): void {
    this.#bytesInFlight -= session.bytesInFlight;
    session.bytesInFlight = 0;
  }

  #respond(session: ReplicaSession, unsent?: Unsent): void {
    this.effects.send(session.client, session.respond(this.#followsLeader ? 'current' : 'unconfirmed', this.replica.next, unsent));
  }

  #refuse(session: ReplicaSession): void {
    this.#close(session);
    this.effects.send(session.client, endOfSession(session.id, 'refused', 0));
  }

  /** A snapshot or a migration voids all read sets, and a repair also the results. The clients then park their reads again. */
  #refuseIfReplaced(): void {
    const { version, changes } = this.replica;
    if (version === this.#version && changes.restores === this.#restores) return;
    [this.#version, this.#restores] = [version, changes.restores];
    for (const session of this.#sessions.values()) this.#refuse(session);
  }

  #measureLoad(): void {
    const [at, usedMs] = [this.context.now(), this.#lanes.prompt.usedMs + this.#lanes.sweep.usedMs];
    this.#load = { fraction: (usedMs - this.#load.usedMs) / Math.max(TICK_MS, at - this.#load.at), at, usedMs };
  }
}
