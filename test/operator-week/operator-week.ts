import type { NodeStatus } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { whyNotReady } from '../../packages/operator/src/readiness.js';
import { follow } from '../support/follow.js';
import { GROUPS, OperatedCluster } from './operated-cluster.js';
import { WeekInvariants } from './week-invariants.js';

const NAMES = [...'abcdef'];
const DAYS = 7;
/** Max time in ms that the operator waits for the result of a step. */
const STEP_TIMEOUT_MS = 30_000;
const OBSERVATION_INTERVAL_MS = 250;
/** Number of scheduler steps between observations while a membership change runs, which takes almost no virtual time. */
const OBSERVATION_INTERVAL_STEPS = 8;
/** The one-way delays of links. A write still completes within `OBSERVATION_INTERVAL_MS`. */
const LINK_DELAYS_MS = [0, 1, 7, 40];

/** A seeded history of growth, removals, lost and restored volumes, partitions, and joiners that die, on whole nodes. */
export class OperatorWeek {
  /** The operator's steps, for the report of a failure. */
  readonly steps: string[] = [];
  readonly invariants: WeekInvariants;
  readonly cluster: OperatedCluster;
  readonly #random: SeededRandom;
  readonly #setting: 'list' | 'none' | 'unset';
  readonly #nodes: string[];
  readonly #up = new Set<string>();
  /** The groups that must serve. */
  readonly #groups: string[] = [...GROUPS];
  #writes = 0;

  constructor(seed: number, initialNodes?: number) {
    this.#random = new SeededRandom(seed);
    this.#setting = (['list', 'list', 'none', 'unset'] as const)[seed % 4]!;
    const initial = NAMES.slice(0, initialNodes ?? this.#pick([1, 3]));
    this.#nodes = NAMES.slice(0, initial.length + this.#below(3));
    this.cluster = new OperatedCluster(initial, this.#setting === 'unset' ? undefined : this.#nodes, seed);
    if (this.#pick([true, false])) this.cluster.seeds = NAMES.slice(initial.length, initial.length + 2);
    const delays = new Map(NAMES.flatMap((from) => NAMES.map((to) => [from + to, this.#pick(LINK_DELAYS_MS)] as const)));
    this.cluster.delayOf = (from, to) => delays.get(from + to)!;
    this.invariants = new WeekInvariants(this.cluster);
    this.#note(`initial nodes ${initial}, foundWith ${this.#setting}, seeds [${this.cluster.seeds}]`);
  }

  async play(): Promise<this> {
    this.#startAll();
    if (!this.#serves()) this.invariants.report('progress', 'the new cluster does not serve');
    if (this.#setting === 'none') this.cluster.foundWith = 'none';
    const tasks = [this.#grow, this.#grow, this.#replaceDisk, this.#remove, this.#loseVolumes, this.#loseVolumes];
    for (let day = 0; day < DAYS; day++) {
      await this.#pick(tasks).call(this);
      if (this.#serves()) continue;
      this.#startAll();
      if (!this.#serves()) await this.#recover();
    }
    return this;
  }

  /**
   * Replaces every initial node under a new name. A group without `initialMembers` is added after the first replacement, and another after
   * the last. Each is repaired sooner or later with the line that the nodes print.
   */
  playTurnover(): this {
    const initial = this.cluster.topology.nodes;
    const successors = NAMES.slice(initial.length, initial.length + 3);
    this.#nodes.splice(0, this.#nodes.length, ...initial);
    this.cluster.seeds = successors;
    if (this.#setting !== 'unset') this.cluster.foundWith = this.#nodes;
    this.#startAll();
    this.#awaitService();
    if (this.#setting === 'none') this.cluster.foundWith = 'none';
    // A single node first grows to three, so that the cluster survives a lost disk.
    while (successors.length > initial.length) this.#add(successors.pop()!);
    for (const [i, id] of initial.entries()) {
      this.#replaceMachine(id, successors[i]!);
      if (i === 0) this.#deploy('jobs', undefined);
      if (i === initial.length - 1) this.#deploy('locks', undefined);
      if (this.#below(2) === 0) this.#loseDisk();
      for (const group of this.cluster.addedGroups.keys())
        if (!this.#groups.includes(group) && (i === initial.length - 1 || this.#below(3) === 0)) this.#repair(group);
      this.#awaitService();
    }
    return this;
  }

  // ── the tasks of a turnover ────────────────────────────────────────────────────────────────────────────────────────

  #add(id: string): void {
    this.#nodes.push(id);
    this.#startAndInterrupt(id);
    for (const each of this.#nodes) if (!this.#up.has(each)) this.#start(each);
    this.#awaitReadiness();
  }

  /** The old machine fails before its removal, stops after it, or is left running. */
  #replaceMachine(old: string, successor: string): void {
    this.#add(successor);
    const end = this.#pick(['fails', 'stops', 'runs']);
    if (end === 'fails') this.#crash(old);
    this.#nodes.splice(this.#nodes.indexOf(old), 1);
    const at = this.#pick(this.#nodes);
    this.#note(`remove ${old} through ${at}`);
    this.invariants.removed.add(old);
    const removal = follow(this.cluster.node(at).members.change$({ remove: [old] }));
    this.#await(`the removal of ${old}`, () => removal.completed);
    if (end === 'runs') this.#up.delete(old);
    else this.#empty(old);
  }

  #loseDisk(): void {
    const id = this.#pick(this.#nodes);
    this.#empty(id);
    this.#start(id);
    this.#awaitReadiness();
  }

  /** Deploys a group node by node, as a rolling update does. */
  #deploy(group: string, members: readonly string[] | undefined): void {
    this.#note(`deploy ${group} with the initial members ${members}`);
    this.cluster.addedGroups.set(group, members);
    for (const id of this.#pick([this.#nodes, this.#nodes.toReversed()])) {
      this.#crash(id);
      this.#start(id);
      this.#awaitReadiness();
    }
  }

  #repair(group: string): void {
    const members = this.#nodes.toSorted();
    const line = `initialMembers([${members.map((id) => `'${id}'`).join(', ')}])`;
    const printsLine = ({ groups }: NodeStatus): boolean => {
      const { obstacle, obstacleDiagnosis: diagnosis } = groups[group]!;
      return diagnosis?.code === 'AWAITING_REMOVED_NODES' && diagnosis.isUnformed && obstacle!.includes(line);
    };
    this.#await(`the advice ${line}`, () => this.#observe().every(printsLine));
    this.#deploy(group, members);
    this.#groups.push(group);
    this.#awaitService();
    this.#awaitReadiness();
  }

  #awaitReadiness(): void {
    const reasons = () => this.#nodes.flatMap((id) => whyNotReady(this.cluster.node(id).status()) ?? []);
    this.#await('readiness', () => reasons().length === 0, reasons);
  }

  #awaitService(): void {
    this.#await('a write to each group', () => this.#write());
  }

  /** Throws on timeout, since the later steps depend on this one. */
  #await(result: string, isReached: () => boolean, reasons: () => readonly string[] = () => []): void {
    for (const end = this.cluster.scheduler.now() + STEP_TIMEOUT_MS; !isReached(); this.#run(OBSERVATION_INTERVAL_MS))
      if (this.cluster.scheduler.now() > end) throw new Error([...this.steps, `still waiting for ${result}`, ...reasons()].join('\n'));
  }

  // ── the operator's tasks ───────────────────────────────────────────────────────────────────────────────────────────

  #grow(): void {
    const id = NAMES[this.#nodes.length];
    if (id === undefined) return this.#replaceDisk();
    this.#nodes.push(id);
    // A waiting node would keep the list with which it started.
    for (const waiting of [...this.#up]) if (this.cluster.node(waiting).status().state === 'starting') this.#crash(waiting);
    if (this.#below(3) === 0) {
      this.#crash(this.#pick(this.#nodes));
      this.#run(7000);
    }
    this.#startAndInterrupt(id);
  }

  #replaceDisk(): void {
    const id = this.#pick(this.#nodes);
    this.#empty(id);
    this.#startAndInterrupt(id);
  }

  #remove(): void {
    const id = this.#pick(this.#nodes);
    const at = this.#observe().find(({ node }) => node !== id)?.node;
    if (at === undefined) return;
    this.#note(`remove ${id} through ${at}`);
    this.invariants.removed.add(id);
    const removal = follow(this.cluster.node(at).members.change$({ remove: [id] }));
    this.#run(3000);
    if (removal.completed) this.#crash(id);
  }

  /** Empties or restores a subset of the volumes. The initial nodes' volumes are the most dangerous to lose, and are lost most often. */
  async #loseVolumes(): Promise<void> {
    const [stopsAll, losesFounders, restores] = [this.#below(3) > 0, this.#below(2) === 0, this.#below(3) === 0];
    const target = restores ? this.#pick(this.cluster.topology.nodes) : undefined;
    for (const id of this.#nodes) {
      const isInitial = this.cluster.topology.nodes.includes(id);
      if (stopsAll) this.#crash(id);
      if (id !== target && !(isInitial && losesFounders) && this.#below(3) > 0) continue;
      this.#empty(id);
      if (id === target || (isInitial && restores && this.#below(3) === 0)) await this.#restore(id);
    }
    this.#startAll();
  }

  /** The documented recovery from the loss of a majority, which must always work. */
  async #recover(): Promise<void> {
    for (const id of this.#nodes) this.#empty(id);
    this.invariants.removed.clear();
    await this.#restore(this.#pick(this.cluster.topology.nodes));
    this.#startAll();
    if (!this.#serves()) this.invariants.report('progress', 'the restored cluster does not serve');
  }

  // ── steps ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Starts a node, and may kill it or another node at a random step of its membership change. */
  #startAndInterrupt(id: string): void {
    const { scheduler } = this.cluster;
    this.#start(id);
    let isChanging = false;
    this.cluster.node(id).events$.subscribe(({ event }) => (isChanging ||= event === 'joins' || event === 'members changed'));
    const end = scheduler.now() + this.#pick([500, 2000, 6000, 6000, 6000]);
    for (let next = 0; !isChanging && scheduler.now() < end && scheduler.step(); ) {
      if (scheduler.now() < next) continue;
      this.#observe();
      next = scheduler.now() + OBSERVATION_INTERVAL_MS;
    }
    for (let left = isChanging ? this.#below(600) : 0; left > 0 && scheduler.step(); left--)
      if (left % OBSERVATION_INTERVAL_STEPS === 0) this.#observe();
    const victim = this.#pick([id, id, this.#pick(this.#nodes), undefined]);
    if (victim === undefined) return;
    this.#crash(victim);
    this.#run(this.#pick([0, 2000]));
    if (this.#below(3) > 0) this.#start(victim);
    this.#run(2000);
  }

  /** Starts the stopped nodes in any order, often the initial ones first, and tries to write in between. The network may be split. */
  #startAll(): void {
    const down = this.#nodes.filter((id) => !this.#up.has(id));
    const isInOrder = this.#below(2) === 0;
    const heal = this.#below(3) === 0 ? this.#partition() : undefined;
    while (down.length > 0) {
      this.#start(down.splice(isInOrder ? 0 : this.#below(down.length), 1)[0]!);
      const pauseMs = this.#pick([0, 250, 3500]);
      this.#run(pauseMs);
      if (pauseMs > 0) this.#write();
    }
    this.#run(4000);
    if (heal === undefined) return;
    this.#write();
    this.#note('heal');
    heal();
    this.#run(4000);
  }

  /** Cuts off the initial nodes, or a random subset. Returns the function that heals the partition. */
  #partition(): () => void {
    const side = this.#pick([this.cluster.topology.nodes, this.#nodes.filter(() => this.#below(2) === 0)]);
    const others = NAMES.filter((id) => !side.includes(id));
    this.#note(`cut off [${side}]`);
    return this.cluster.network.partition(side, others);
  }

  #serves(): boolean {
    return [1, 2, 3, 4].some(() => {
      this.#run(1500);
      return this.#write();
    });
  }

  /** Writes to every group through every running node. Returns true if all groups acknowledge a write promptly. */
  #write(): boolean {
    const served = new Set<string>();
    const before = this.invariants.acknowledged;
    for (const { node } of this.#observe())
      for (const group of this.#groups)
        this.cluster.put$(node, String(++this.#writes), group).subscribe({
          next: (keys) => {
            served.add(group);
            this.invariants.onAcknowledged(node, group, keys, before);
          },
          error: () => {},
        });
    this.#run(OBSERVATION_INTERVAL_MS);
    return served.size === this.#groups.length;
  }

  #start(id: string): void {
    this.#note(`start ${id}`);
    this.#up.add(id);
    this.cluster.launch(id);
  }

  #crash(id: string): void {
    this.#observe();
    if (!this.#up.delete(id)) return;
    this.#note(`crash ${id}`);
    this.cluster.crash(id);
  }

  #empty(id: string): void {
    this.#crash(id);
    this.#note(`empty ${id}`);
    this.cluster.storages.delete(id);
  }

  async #restore(id: string): Promise<void> {
    this.#note(`restore ${id}`);
    await this.cluster.restore(id);
    this.invariants.onRestored(id);
  }

  #run(ms: number): void {
    for (let left = ms; left > 0; left -= OBSERVATION_INTERVAL_MS) {
      this.cluster.run(OBSERVATION_INTERVAL_MS);
      this.#observe();
    }
  }

  /** Checks the invariants, and returns the status of the running nodes. */
  #observe(): readonly NodeStatus[] {
    const all = [...this.#up].map((id) => this.cluster.node(id).status());
    for (const { node, state } of all) if (state === 'failed' && this.#up.delete(node)) this.#note(`${node} has failed`);
    const running = all.filter(({ state }) => state === 'running');
    this.invariants.observe(running);
    return running;
  }

  #note(step: string): void {
    this.steps.push(`${this.cluster.scheduler.now()} ms: ${step}`);
  }

  #below(limit: number): number {
    return this.#random.uint32() % limit;
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#below(choices.length)] as T;
  }
}
