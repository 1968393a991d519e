import type { NodeStatus } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { follow } from '../../../support/follow.js';
import { GROUPS, OperatedCluster } from './operated-cluster.js';
import { WeekInvariants } from './week-invariants.js';

const NAMES = [...'abcdef'];
const DAYS = 7;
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
  #writes = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.#setting = (['list', 'list', 'none', 'unset'] as const)[seed % 4]!;
    const initial = NAMES.slice(0, this.#pick([1, 3]));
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
      for (const group of GROUPS)
        this.cluster.put$(node, String(++this.#writes), group).subscribe({
          next: (keys) => {
            served.add(group);
            this.invariants.onAcknowledged(node, group, keys, before);
          },
          error: () => {},
        });
    this.#run(OBSERVATION_INTERVAL_MS);
    return served.size === GROUPS.length;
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
