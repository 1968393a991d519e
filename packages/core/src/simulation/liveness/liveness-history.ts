import type { Operation } from '../../consensus/simulation-observer-types.js';
import type { Clients } from '../clients.js';
import { between } from '../delay-distributions.js';
import { linksOf } from '../faults/link-selection.js';
import { describeProgress } from '../invariants/progress-diagnosis.js';
import { BYTES_PER_MS_PER_MBIT } from '../link-queue.js';
import { CALL_TIMEOUT_MS } from '../open-loop-load.js';
import type { RoleLayout } from '../role-layout.js';
import { calm } from '../simulated-network.js';
import type { World } from '../world.js';
import { BACKGROUNDS, CONDITIONS, LAGGING_CONDITIONS, type Targets } from './conditions.js';
import { Connectivity } from './connectivity.js';
import { drawScenario } from './draw-scenario.js';
import { EVENTS } from './events.js';
import { FaultInjector, linksBetween } from './fault-injector.js';
import type { Exclusion, Liveness, LivenessReport, LivenessScenario } from './liveness-types.js';
import { type Bounds, boundsFor, describeBreaches, findBreaches, type Period } from './service-bounds.js';

const DEFAULT_ELECTION_MS = 400;
/** After a change has settled, the steady bound is checked for at least this time, and for this many calls of each caller. */
const STEADY = { minMs: 4000, minCalls: 8 };
/** Longer than the deadline of a call. */
const EARLIER_OUTAGE_MS = 6500;
const LARGE_COMMAND_BYTES = 200_000;
const LARGE_COMMANDS_AT_ONCE = 10;
const PROMISE_WINDOW_BYTES = 2 * 1024 * 1024;
const WARM_UP_CALLS_PER_MEMBER = 16;
const POLL_MS = 50;

/**
 * Liveness mode, after TigerBeetle's: starts a condition that never ends, then causes one more event, and checks ServesDuringFaults. Every
 * node that accepts requests makes calls at a fixed rate, and each that can reach a quorum must be served within the bounds.
 */
export class LivenessHistory<Client> {
  readonly #scenario: LivenessScenario;
  readonly #electionMs: number;
  readonly #leaseMs: number;
  readonly #periods: Period[] = [];
  /** The positions of the callers' calls in `clients.operations`. */
  readonly #calls: number[] = [];
  /** The nodes that make no more calls, because they are being stopped. */
  readonly #stopping = new Set<string>();
  #faults!: FaultInjector;
  #outcome: Pick<LivenessReport, 'checkedCalls' | 'exclusion' | 'excusedBreach'> = { checkedCalls: 0 };

  constructor(
    private readonly world: World,
    private readonly clients: Clients<Client>,
    private readonly layout: RoleLayout,
    private readonly options: Liveness,
  ) {
    this.#scenario = drawScenario(world.random.split('liveness scenario'), options);
    this.#electionMs = options.electionMs ?? DEFAULT_ELECTION_MS;
    this.#leaseMs = options.leaseMs ?? 0;
  }

  get report(): LivenessReport {
    const changes = this.#periods.map(({ name, startMs }) => ({ atMs: startMs, text: name }));
    const elections = (this.#faults?.elections ?? []).map(({ node, atMs }) => ({ atMs, text: `${node} leads` }));
    const timeline = [...changes, ...elections].sort((a, b) => a.atMs - b.atMs).map(({ atMs, text }) => `${Math.round(atMs)} ${text}`);
    return { scenario: this.#scenario, timeline, ...this.#outcome };
  }

  /** Performs the history on the booted nodes, and ends its faults. Yields each time in ms by which the caller must advance the world. */
  *steps(): Generator<number> {
    const { world } = this;
    const scenario = this.#scenario;
    const allowances = { electionMs: this.#electionMs, leaseMs: this.#leaseMs };
    const connectivity = new Connectivity(world.cluster, this.layout);
    this.#faults = new FaultInjector(world, world.random.split('liveness'), scenario, connectivity, allowances);
    this.#setLatencies();
    // The first start of a cluster needs several round trips before the election.
    yield this.#bounds(0, 0).transitionMs;
    if (this.options.hosted) yield* this.#warmUpHosts();
    for (const node of this.#callers) this.#startCaller(node);
    yield* this.#period('the first calls', {}, this.#faults.random.between(1000, 1500));
    const follower = this.#faults.random.pick(this.#followers(connectivity.candidates));
    if (scenario.hasEarlierOutage) yield* this.#earlierOutage(follower);
    const lag = LAGGING_CONDITIONS.includes(scenario.condition) ? yield* this.#lag(follower) : undefined;
    const targets = this.#targets(follower);
    CONDITIONS[scenario.condition](this.#faults, targets);
    BACKGROUNDS[scenario.background](this.#faults);
    const onset = `${scenario.condition} (leader ${targets.leader}, follower ${targets.follower}, victims ${targets.victims.join(' ')})`;
    yield* this.#period(onset, { hasFaults: true, lag });
    yield* this.#event();
    const lastStartMs = world.now();
    const isPending = ({ outcome, invokedAt }: Operation): boolean => outcome === 'pending' && invokedAt <= lastStartMs;
    while (world.now() <= lastStartMs + CALL_TIMEOUT_MS && this.clients.operations.some(isPending)) yield POLL_MS;
    this.#check(lastStartMs);
    yield 0;
    this.#faults.end();
  }

  get #callers(): readonly string[] {
    return this.#faults.nodes.filter((node) => this.layout.acceptsRequests(node));
  }

  /** The leader, or a node that could lead if there is none. */
  get #leader(): string {
    const { leader, connectivity } = this.#faults;
    return leader ?? connectivity.possibleLeaders()[0] ?? (this.world.members[0] as string);
  }

  /** Returns those of `nodes` that do not lead, or the other members if there are none. */
  #followers(nodes: readonly string[]): readonly string[] {
    const leader = this.#leader;
    const others = nodes.filter((node) => node !== leader);
    return others.length > 0 ? others : this.world.members.filter((node) => node !== leader);
  }

  #setLatencies(): void {
    const { world, random, nodes, scenario } = this.#faults;
    const { roundTripMs, hasUnevenLinks, syncMs } = scenario;
    const delayOf = (ms: number) => between(0.485 * ms, 0.5 * ms);
    world.network.conditions = { ...calm, delay: delayOf(roundTripMs) };
    for (const [from, to] of hasUnevenLinks ? linksOf(nodes).filter(([from, to]) => from < to) : []) {
      const delay = delayOf(roundTripMs * random.pick([0.02, 0.3, 0.6, 1]));
      world.network.degradeLinks(linksBetween(from, [to]), (base) => ({ ...base, delay }));
    }
    // Like the delay of the network, the sync time returns to normal with the end of the faults.
    for (const { disk } of world.hosts.values())
      this.#faults.onEnd(disk.slow((latency) => ({ ...latency, sync: between(0.8 * syncMs, syncMs) })));
  }

  /** A host takes a lease for its first run of each actor method, also of a synchronous one. These unchecked calls precede the faults. */
  *#warmUpHosts(): Generator<number> {
    const random = this.world.random.split('warm-up');
    for (let i = 0; i < WARM_UP_CALLS_PER_MEMBER * this.world.members.length; i++) {
      this.clients.invokeNext(random, { retries: 0 }, this.#callers);
      yield this.#scenario.roundTripMs / 4;
    }
    yield this.#bounds(0, 0).steadyMs;
  }

  #startCaller(node: string): void {
    const random = this.world.random.split(`caller ${node}`);
    const host = this.world.host(node);
    const intervalMs = 1000 / this.#scenario.callsPerSecond;
    const call = (): void => {
      if (!host.running || host.paused || this.#stopping.has(node)) return;
      this.#calls.push(this.clients.operations.length);
      this.clients.invokeNext(random, { retries: 0 }, [node]);
    };
    // A client is introduced to the members with its first call, and `startNode` returns only after that contact.
    call();
    this.#faults.repeat(between(0.2 * intervalMs, 1.8 * intervalMs), call);
  }

  *#earlierOutage(follower: string): Generator<number> {
    const restore = this.#faults.cut(linksBetween(follower, this.#faults.nodes));
    yield* this.#period(`the outage of ${follower}`, {}, EARLIER_OUTAGE_MS);
    restore();
    yield* this.#period(`the return of ${follower}`, {}, this.#bounds(0, this.#leaseMs).transitionMs);
  }

  /** Lets `follower` miss commands, and restarts it behind slow links. */
  *#lag(follower: string): Generator<number, Lag> {
    const { world, clients } = this;
    const { largeCommand } = this.options;
    const { bytes, mbitPerSecond } = this.#scenario.lag;
    const { faulty } = this.#faults.connectivity;
    faulty.add(follower);
    this.#faults.crash(follower);
    yield* this.#period(`the crash of ${follower}`, {}, this.#bounds(0, this.#leaseMs).transitionMs);
    let writtenBytes = 0;
    if (largeCommand !== undefined && bytes > 0) {
      // The bounds are for a low load.
      this.#periods.push({ name: 'the large commands', startMs: world.now(), bounds: new Map() });
      while (writtenBytes < bytes) {
        const first = clients.operations.length;
        for (let i = 0; i < LARGE_COMMANDS_AT_ONCE && writtenBytes < bytes; i++, writtenBytes += LARGE_COMMAND_BYTES)
          clients.invokeOnce(this.#leader, largeCommand(`probe-${clients.operations.length}:0`, LARGE_COMMAND_BYTES));
        const last = clients.operations.length;
        while (clients.operations.slice(first, last).some(({ outcome }) => outcome === 'pending')) yield POLL_MS;
      }
    }
    world.network.bandwidthOf = (from, to) => (from === follower || to === follower ? { mbitPerSecond } : undefined);
    this.#faults.onEnd(() => (world.network.bandwidthOf = undefined));
    faulty.delete(follower);
    this.#faults.restart(follower);
    const { roundTripMs } = this.#scenario;
    // The data reaches a new leader in phase 1, and returns to the acceptors in phase 2.
    const crossingsMs = (2 * writtenBytes) / (mbitPerSecond * BYTES_PER_MS_PER_MBIT);
    return {
      node: follower,
      transferMs: crossingsMs + Math.floor(writtenBytes / PROMISE_WINDOW_BYTES) * roundTripMs,
      // A catch-up response has room for only one large command.
      catchUpMs: (writtenBytes / LARGE_COMMAND_BYTES) * roundTripMs,
    };
  }

  #targets(preferredFollower: string): Targets {
    const { random, scenario, connectivity } = this.#faults;
    const leader = this.#leader;
    const follower = preferredFollower === leader ? random.pick(this.#followers(connectivity.candidates)) : preferredFollower;
    const followers = random.shuffle(this.#followers(this.world.members));
    // A witness can be the victim too, unless the follower had an outage whose effects the condition should meet.
    const first = scenario.victim === 'leader' ? leader : scenario.hasEarlierOutage ? follower : (followers[0] as string);
    const second = followers.find((node) => node !== first);
    const rest = this.world.members.filter((node) => node !== first && node !== second);
    const toleratesTwo = this.layout.isQuorum(new Set(rest)) && rest.some((node) => connectivity.candidates.includes(node));
    return { leader, follower, victims: scenario.hasSecondVictim && second !== undefined && toleratesTwo ? [first, second] : [first] };
  }

  *#event(): Generator<number> {
    const faults = this.#faults;
    const leader = this.#leader;
    const name = EVENTS[this.#scenario.event].targets(faults, leader).length > 0 ? this.#scenario.event : 'restart leader';
    const target = faults.random.pick(EVENTS[name].targets(faults, leader));
    if (name === 'stop leader') this.#stopping.add(target);
    const { node: before } = this.world.host(target);
    EVENTS[name].begin(faults, target, leader);
    const crashed = this.world.host(target).node === before ? undefined : target;
    yield* this.#period(`${name} (${target})`, { hasFaults: true, crashed });
  }

  /** Runs the period after a change, by default until the steady bound has been tested, and records its bounds. */
  *#period(name: string, change: Change, fixedMs?: number): Generator<number> {
    const { world, connectivity, addedRoundTripMs } = this.#faults;
    const { hasFaults = false, lag, crashed } = change;
    const { transferMs = 0, catchUpMs = 0 } = lag ?? {};
    const startMs = world.now();
    const oldLeader = this.#faults.elections.at(-1)?.node;
    const detail = { fault: name, number: this.#periods.length };
    world.trace.record('fault begun', '*', name, detail.number, detail);
    const maxAddedMs = Math.max(0, ...addedRoundTripMs.values());
    const steadyMs = Math.max(STEADY.minMs, (1000 * STEADY.minCalls) / this.#scenario.callsPerSecond);
    yield fixedMs ?? this.#bounds(maxAddedMs, transferMs + catchUpMs + this.#leaseMs, hasFaults).transitionMs + steadyMs;
    const { leader, elections } = this.#faults;
    const leaders = [oldLeader ?? '', ...elections.filter(({ atMs }) => atMs >= startMs).map(({ node }) => node)];
    // A caller behind a witness reaches only some of the possible leaders.
    const served = this.#callers.filter((caller) => [...leaders, leader].every((node) => connectivity.mustServe(caller, node)));
    const lostHolder = crashed !== undefined || [...(this.#periods.at(-1)?.bounds.keys() ?? [])].some((node) => !served.includes(node));
    // A slow link counts for the calls that have to cross it.
    const needsSlowLink = this.options.hosted || this.#isQuorumBehindSlowLink(leaders);
    const boundsOf = (caller: string): Bounds =>
      this.#bounds(
        needsSlowLink || addedRoundTripMs.has(caller) ? maxAddedMs : 0,
        transferMs + (caller === lag?.node ? catchUpMs : 0) + (lostHolder ? this.#leaseMs : 0),
        hasFaults,
      );
    const bounds = new Map(served.map((caller) => [caller, boundsOf(caller)]));
    const exclusion = hasFaults ? this.#exclusion(leaders, served) : undefined;
    this.#periods.push({ name, startMs, bounds, exclusion, crashed });
  }

  #isQuorumBehindSlowLink(leaders: readonly string[]): boolean {
    const { connectivity, addedRoundTripMs } = this.#faults;
    if (addedRoundTripMs.size === 0) return false;
    const near = this.world.members.filter((node) => !connectivity.faulty.has(node) && !addedRoundTripMs.has(node));
    return leaders.some((node) => addedRoundTripMs.has(node)) || !this.layout.isQuorum(new Set(near));
  }

  #bounds(addedRoundTripMs: number, transferAndLeaseMs: number, hasFaults = false): Bounds {
    const { roundTripMs, syncMs, slowSyncMs, background } = this.#scenario;
    const quorumSyncMs = hasFaults && background === 'slow disks' ? slowSyncMs : syncMs;
    return boundsFor(this.#electionMs, roundTripMs + addedRoundTripMs, quorumSyncMs, transferAndLeaseMs);
  }

  #exclusion(leaders: readonly string[], served: readonly string[]): Exclusion | undefined {
    const { scenario, connectivity, excludedLeaders } = this.#faults;
    if (scenario.background === 'frame loss' || scenario.background === 'slow disks') return scenario.background;
    if (this.options.hosted && connectivity.hasOneWayCut(served)) return 'one-way cut to a host';
    const slowRoundTripMs = scenario.roundTripMs + Math.max(0, ...this.#faults.addedRoundTripMs.values());
    // The manual requires that `retry`, which is shorter than the election timeout, exceeds the round trip.
    if (slowRoundTripMs > this.#electionMs && this.#isQuorumBehindSlowLink(leaders)) return 'distant quorum';
    return leaders.map((node) => excludedLeaders.get(node)).find((exclusion) => exclusion !== undefined);
  }

  /** A reset that cut the leader from its quorum counts as an event, like a crash, if another node then took over. */
  #failoversAfterResets(): readonly Period[] {
    const { leaderDisconnections, elections } = this.#faults;
    return leaderDisconnections.flatMap(({ node, atMs }) => {
      const period = this.#periods.findLast(({ startMs }) => startMs <= atMs);
      const next = elections.find((election) => election.atMs > atMs);
      const isFailover = next !== undefined && next.node !== node && next.atMs < atMs + this.#bounds(0, 0).transitionMs;
      return period !== undefined && isFailover
        ? [{ ...period, name: `the disconnection of ${node}`, startMs: atMs, crashed: undefined }]
        : [];
    });
  }

  #check(lastStartMs: number): void {
    const { world } = this;
    const calls = this.#calls.map((index) => this.clients.operations[index] as Operation);
    const periods = [...this.#periods, ...this.#failoversAfterResets()].sort((a, b) => a.startMs - b.startMs);
    const { losses } = this.#faults;
    const { checkedCalls, breaches } = findBreaches({
      calls,
      periods,
      losses,
      leases: this.options.leases,
      deadlineMs: CALL_TIMEOUT_MS,
      lastStartMs,
      endMs: world.now(),
    });
    const exclusion = periods.find((period) => period.exclusion !== undefined)?.exclusion;
    const excused = breaches.filter(({ period }) => period.exclusion !== undefined);
    const violations = breaches.filter(({ period }) => period.exclusion === undefined);
    this.#outcome = {
      checkedCalls,
      ...(exclusion && { exclusion }),
      ...(excused.length > 0 && { excusedBreach: describeBreaches(excused).join('\n') }),
    };
    if (violations.length === 0) return;
    const lines = [
      'callers that can reach a quorum were not served in time',
      ...describeBreaches(violations),
      `timeline: ${this.report.timeline.join('; ')}`,
      `scenario: ${JSON.stringify(this.#scenario)}`,
      ...describeProgress(world.members.map((id) => world.host(id))),
    ];
    world.report('ServesDuringFaults', lines.join('\n  '));
  }
}

/** The time that the data which `node` has missed needs on its link. */
interface Lag {
  readonly node: string;
  /** For every caller: the transfers of a new leader. */
  readonly transferMs: number;
  /** In addition, for the callers on `node`: the round trips of its replica's catch-up. */
  readonly catchUpMs: number;
}

/** The properties of a change that affect the bounds. */
interface Change {
  /** True once the condition and its background have started. */
  readonly hasFaults?: boolean;
  readonly lag?: Lag | undefined;
  /** The node whose process the change ended. */
  readonly crashed?: string | undefined;
}
