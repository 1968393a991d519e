import { decorate, type LogClient, type MemberChanges, majority, type Node, type SynodError } from '@synod/core';
import type { Host, NodeParts, SeededRandom, World } from '@synod/core/simulation';
import { finalize, ignoreElements, Observable, Subject, take, takeUntil, tap } from 'rxjs';
import { canDecideWithout, changeMembers, drawQuorums, type Electorate } from './changing-members.js';

/** The client-only nodes that send the requests. They send no commands, so a request must find the leader by itself. */
const OPERATOR_NODES = ['operator-1', 'operator-2'] as const;
/** Longer than any history, so that a request that never finds the leader is not rescued by a new call. */
const REQUEST_DEADLINE_MS = 600_000;
/** Without faults, a request completes within this many ms. */
const COMPLETION_TIMEOUT_MS = 60_000;
/** The initial members are restarted with the newest format within this many ms. */
const RESTART_WINDOW_MS = 1000;
const REPEAT_DELAY_MS = 100;
const INVARIANT = 'RequestsComplete';

export type AdminClient = Pick<LogClient, 'changeMembers$' | 'upgrade'>;

/** Emits the node of each upgrade that succeeds. `upgrade` returns a promise, and promises do not settle while virtual time advances. */
const upgraded$ = new Subject<string>();

/** The part that reports a node's successful upgrades to the operator. */
export const observeUpgrades = ({ id }: NodeParts) =>
  decorate(
    'proposer',
    (actor) => (mailbox$, context) =>
      actor(mailbox$, context).pipe(
        tap((effect) => {
          if (effect.effect !== 'send' || effect.message.kind !== 'upgraded') return;
          if ('isDone' in effect.message && effect.message.isDone) upgraded$.next(id);
        }),
      ),
  );

/**
 * A simulated operator that sends every kind of request to the leader from client-only nodes: upgrades, and all kinds of membership change,
 * for one group or for the cluster. It checks RequestsComplete: once the faults are over, each request completes and has achieved its
 * purpose, and so does a request whose node last spoke to a leader that then stays down.
 */
class RequestingOperator {
  readonly #random: SeededRandom;
  readonly #pending = new Set<string>();
  /** The members that a completed request has added or replaced. */
  readonly #admitted = new Set<string>();
  /** The acceptors and quorums after the last completed change. */
  #electorate: Electorate;

  constructor(
    private readonly world: World,
    private readonly of: (host: Host) => AdminClient,
  ) {
    this.#random = world.random.split('requests');
    this.#electorate = { acceptors: world.members, rule: majority };
  }

  /** Returns the function to call when the faults have ended. */
  start(): () => void {
    const { world } = this;
    for (const id of OPERATOR_NODES) {
      world.add(id);
      world.restart(id);
    }
    for (const id of world.members)
      world.scheduler.schedule(() => {
        world.crash(id, 'kill');
        world.restartSoon(id);
      }, this.#random.below(RESTART_WINDOW_MS));
    this.#upgrade(OPERATOR_NODES[1]);
    const request = (change: MemberChanges, then: () => void, result: Electorate): void =>
      this.#change(change, () => {
        this.#electorate = result;
        then();
      });
    const stopChanges = changeMembers(world.members, majority, drawQuorums, request)(world, this.of);
    return () => {
      stopChanges();
      world.heal();
      this.#awaitRequests('after the faults');
      this.#checkAdmitted();
      this.#requestAfterLeaderDies();
    };
  }

  #upgrade(id: string): void {
    this.#request('upgrade', id, (host) =>
      new Observable((subscriber) => {
        subscriber.add(upgraded$.subscribe((node) => node === id && subscriber.next(node)));
        this.of(host)
          .upgrade({ deadline: REQUEST_DEADLINE_MS })
          .catch(() => {});
      }).pipe(take(1)),
    );
  }

  #change(wanted: MemberChanges, then: () => void, id = this.#random.pick(OPERATOR_NODES)): void {
    // An operator may confuse the two words for a member that has lost its disk.
    const change = wanted.replace !== undefined && this.#random.chance(500) ? { ...wanted, add: wanted.replace, replace: [] } : wanted;
    const { add = [], replace = [], remove = [] } = change;
    const options = { deadline: REQUEST_DEADLINE_MS };
    const isForCluster = this.#random.chance(500);
    const send$ = (host: Host): Observable<unknown> =>
      isForCluster ? (host.node as Node).members.change$(change, options) : this.of(host).changeMembers$(change, options);
    this.#request(JSON.stringify(change), id, send$, () => {
      for (const node of [...add, ...replace]) this.#admitted.add(node);
      for (const node of remove) this.#admitted.delete(node);
      then();
    });
  }

  /** Sends a request from node `id`. Repeats it only if that node dies, or if a leader of the old version refuses it. */
  #request(what: string, id: string, send$: (host: Host) => Observable<unknown>, then = (): void => {}): void {
    const { world } = this;
    const name = `${what} at ${id}`;
    const repeat = (): void => void world.scheduler.schedule(() => this.#request(what, id, send$, then), REPEAT_DELAY_MS);
    const host = world.host(id);
    this.#pending.add(name);
    if (!host.running || host.paused) return repeat();
    let isDone = false;
    send$(host)
      .pipe(
        tap({ complete: () => void (isDone = true) }),
        takeUntil(host.ended$),
        ignoreElements(),
        finalize(() => {
          if (!isDone) return repeat();
          this.#pending.delete(name);
          // Leave the node's handler before the operator acts on the result.
          world.scheduler.schedule(then, 0);
        }),
      )
      .subscribe({
        error: ({ code, message }: SynodError) => {
          if (code !== 'CHANGE_REFUSED') world.report(INVARIANT, `${name} failed: ${message}`);
        },
      });
  }

  #awaitRequests(when: string): void {
    const { world } = this;
    if (world.runUntil(() => this.#pending.size === 0, COMPLETION_TIMEOUT_MS, 50)) return world.runFor(0);
    const waits = OPERATOR_NODES.map((id) => `${id} asks ${this.#statusOf(id)?.leader}: ${this.#statusOf(id)?.change}`);
    this.#fail(`${[...this.#pending].join(' and ')} did not complete ${when}\n  ${waits.join('\n  ')}`);
  }

  #checkAdmitted(): void {
    const rejected = (): readonly string[] =>
      [...this.#admitted].filter((id) => this.#statusOf(id)?.noVoteDiagnosis?.code === 'DATA_REPLACED');
    if (!this.world.runUntil(() => rejected().length === 0, COMPLETION_TIMEOUT_MS, 50))
      this.#fail(`adding or replacing ${rejected().join(', ')} was reported as done, but the cluster has other data on record`);
  }

  /** Sends requests that change nothing, because a change may need the dead leader. */
  #requestAfterLeaderDies(): void {
    const { world } = this;
    const [id] = OPERATOR_NODES;
    const request = this.#random.chance(500) ? () => this.#upgrade(id) : () => this.#change({ remove: ['unknown'] }, () => {}, id);
    request();
    this.#awaitRequests('without faults');
    const leader = world.up.find((node) => this.#statusOf(node)?.phase === 'active');
    if (leader === undefined) return;
    world.crash(leader);
    // With flexible quorums, the remaining members may be able to elect a leader, but not to choose an entry.
    const canDecide = canDecideWithout([leader], this.#electorate.acceptors, this.#electorate.rule);
    // None of them may have the leader role. Without peer discovery, a client needs one of the nodes that it knows.
    const isReplaced = (): boolean => world.up.some((node) => this.#statusOf(node)?.phase === 'active');
    const knowsOthers = this.#statusOf(id)?.membersVersion === this.#newestMembersVersion;
    if (canDecide && knowsOthers && world.runUntil(isReplaced, 5000, 50)) {
      request();
      this.#awaitRequests(`while ${leader} was down`);
    }
    world.restart(leader);
  }

  get #newestMembersVersion(): number {
    return Math.max(...this.world.up.map((id) => Number(this.#statusOf(id)?.membersVersion ?? 0)));
  }

  #statusOf(id: string) {
    return this.world.host(id).node?.status().groups.list;
  }

  #fail(violation: string): void {
    this.world.report(INVARIANT, violation);
    this.world.runFor(0);
  }
}

export const sendOperatorRequests = (world: World, of: (host: Host) => AdminClient): (() => void) =>
  new RequestingOperator(world, of).start();
