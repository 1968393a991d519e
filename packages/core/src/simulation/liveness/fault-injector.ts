import type { Observable } from 'rxjs';
import { always, type Delay } from '../delay-distributions.js';
import { combineCleanups, repeatedly } from '../faults/fault.js';
import { considersItselfLeader } from '../faults/partial-partitions.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Direction } from '../simulated-network.js';
import type { World } from '../world.js';
import type { Connectivity } from './connectivity.js';
import type { Exclusion, Liveness, LivenessScenario } from './liveness-types.js';
import type { Loss } from './service-bounds.js';

/** Returns both directions of the links between `node` and each of `peers`. */
export const linksBetween = (node: string, peers: readonly string[]): readonly Direction[] =>
  peers.filter((peer) => peer !== node).flatMap((peer) => [[node, peer] as const, [peer, node] as const]);

/** Injects the faults of a liveness history, and records the facts about them on which the bounds depend. */
export class FaultInjector {
  readonly losses: Loss[] = [];
  /** Each time that a node took office, in order. */
  readonly elections: { readonly node: string; readonly atMs: number }[] = [];
  /** Each reported reset of a link that the leader needed for its quorum. Its peers cannot distinguish that from the leader's exit. */
  readonly leaderDisconnections: { readonly node: string; readonly atMs: number }[] = [];
  /** The nodes under whose leadership the bounds are not guaranteed. */
  readonly excludedLeaders = new Map<string, Exclusion>();
  /** The round trip that is added to the links of some nodes. */
  readonly addedRoundTripMs = new Map<string, number>();
  readonly #cleanups: (() => void)[] = [];

  constructor(
    readonly world: World,
    readonly random: SeededRandom,
    readonly scenario: LivenessScenario,
    readonly connectivity: Connectivity,
    private readonly allowances: Required<Pick<Liveness, 'electionMs' | 'leaseMs'>>,
  ) {
    for (const id of world.members) this.#watchElections(id);
  }

  get nodes(): readonly string[] {
    return [...this.world.hosts.keys()];
  }

  get clientNodes(): readonly string[] {
    return this.nodes.filter((node) => !this.world.members.includes(node));
  }

  /** The member that took office last, of those that consider themselves the leader. */
  get leader(): string | undefined {
    return this.elections.findLast(({ node }) => considersItselfLeader(this.world, node))?.node;
  }

  /** Registers a function that `end` calls. */
  onEnd(cleanup: () => void): void {
    this.#cleanups.push(cleanup);
  }

  /** Ends the faults that `World.heal` does not end. */
  end(): void {
    combineCleanups(this.#cleanups)();
  }

  /** Calls `act` after each `pause`, until the faults end. */
  repeat(pause: Delay, act: () => void): void {
    this.onEnd(repeatedly(this.world, this.random, pause, act));
  }

  /** Cuts links until the returned function is called. */
  cut(links: readonly Direction[]): () => void {
    return combineCleanups([this.connectivity.cut(links), this.world.network.sever(links)]);
  }

  crash(node: string): void {
    this.world.crash(node, this.scenario.reportsDisconnects ? 'kill' : 'power cut');
    if (this.scenario.reportsDisconnects)
      this.world.scheduler.schedule(() => this.world.network.reportDisconnected(node), this.scenario.roundTripMs / 2);
  }

  /** Stops a node as a deployment does, which lets it transfer its leadership first. Its grace period ends with the faults. */
  stop(node: string): void {
    const running = this.world.host(node).node as { stopGracefully$(): Observable<never> } | undefined;
    const kill = (): void => {
      if (this.world.host(node).node === (running as unknown)) this.crash(node);
    };
    const exit = (): void => void this.world.scheduler.schedule(kill);
    running?.stopGracefully$().subscribe({ complete: exit, error: exit });
    if (running !== undefined) this.onEnd(kill);
  }

  restart(node: string): void {
    if (this.world.host(node).up) return;
    this.world.restart(node);
    this.#watchElections(node);
  }

  /** Resets the connection between two nodes. The frames in flight are lost, and so are the ones sent until it is open again. */
  reset(member: string, peer: string, reconnectMs: number): void {
    const { network, scheduler, members } = this.world;
    const durationMs = this.scenario.roundTripMs / 2 + reconnectMs;
    scheduler.schedule(network.sever(linksBetween(member, [peer])), durationMs);
    const loss = { startMs: scheduler.now(), endMs: scheduler.now() + durationMs, allowanceMs: this.allowances.electionMs };
    this.losses.push(members.includes(peer) ? loss : { ...loss, caller: peer });
    if (!this.scenario.reportsDisconnects) return;
    const { leader } = this;
    if ((leader === member || leader === peer) && this.connectivity.needsLink(leader, leader === member ? peer : member))
      this.leaderDisconnections.push({ node: leader, atMs: scheduler.now() });
    network.reportDisconnected(member, peer);
    network.reportDisconnected(peer, member);
  }

  /** Makes a node unavailable for `downMs` by calling `interrupt`, now and after each `upMs` of service. Each time counts as a loss. */
  interruptRepeatedly(node: string, downMs: number, upMs: number, interrupt: () => void): void {
    const { electionMs, leaseMs } = this.allowances;
    const act = (): void => {
      this.losses.push({ startMs: this.world.now(), endMs: this.world.now() + downMs, allowanceMs: electionMs + leaseMs });
      interrupt();
    };
    this.connectivity.faulty.add(node);
    this.excludedLeaders.set(node, 'unstable leader');
    act();
    this.repeat(always(downMs + upMs), act);
  }

  #watchElections(node: string): void {
    const subscription = this.world.host(node).node?.events$.subscribe(({ event }) => {
      if (event === 'leading') this.elections.push({ node, atMs: this.world.now() });
    });
    this.onEnd(() => subscription?.unsubscribe());
  }
}
