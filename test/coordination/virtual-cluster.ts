import { type Held, lockTable, type QueueCommand, type QueueResult } from '@synod/coordination';
import {
  colocated,
  createNode,
  group,
  LOGGER,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type Node,
  RANDOM,
  SCHEDULER,
  type StateMachinePart,
  silentLogger,
  type Topology,
  WALL_CLOCK,
} from '@synod/core';
import { SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { follow, part } from '../core/node/cluster.js';

export type LockPart = StateMachinePart<QueueCommand, QueueResult, string, Held | null>;

const NAMES = ['a', 'b', 'c'];
const EPOCH = Date.parse('2026-01-01');

/** Three real nodes that keep locks, in virtual time. */
export class VirtualCluster {
  /** By how many ms all wall clocks are ahead. */
  clockOffset = 0;
  readonly #scheduler = new VirtualScheduler();
  readonly #network = new MemoryNetwork();
  readonly #storages = new Map(NAMES.map((name) => [name, new MemoryStorage()]));
  readonly #running = new Map<string, ReturnType<VirtualCluster['create']>>();
  #lives = 0;

  constructor(
    machine: () => LockPart = lockTable,
    private readonly topology: Topology = colocated(NAMES),
  ) {
    for (const name of NAMES) this.start(name, machine());
    this.run(3000);
  }

  get names(): readonly string[] {
    return NAMES;
  }

  get leader(): string {
    return NAMES.find((name) => this.#running.has(name) && this.status(name)?.leader === name) as string;
  }

  create(self: string, machine: LockPart) {
    const locks = group('locks', multiPaxos(), machine);
    const environment = part(({ bind }) => {
      bind(SCHEDULER).toConstantValue(this.#scheduler);
      bind(WALL_CLOCK).toConstantValue({ now: () => EPOCH + this.#scheduler.now() + this.clockOffset });
      bind(RANDOM).toConstantValue(new SeededRandom(++this.#lives));
      bind(LOGGER).toConstantValue(silentLogger);
    });
    const storage = memoryStorage(this.#storages.get(self));
    const node = createNode({ self, cluster: this.topology }, environment, memoryTransport(this.#network), storage, locks);
    return { node, client: () => node.of(locks) };
  }

  /** Stops the node first if it runs. */
  start(self: string, machine: LockPart = lockTable()): void {
    this.stop(self);
    const created = this.create(self, machine);
    this.#running.set(self, created);
    follow(created.node.start$());
  }

  stop(self: string): void {
    const running = this.#running.get(self);
    if (running === undefined) return;
    follow(running.node.stop$());
    this.#running.delete(self);
    this.run(10);
  }

  run(ms: number): void {
    this.#scheduler.runUntil(this.#scheduler.now() + ms);
  }

  node(self: string): Node {
    return this.#running.get(self)!.node;
  }

  status(self: string) {
    return this.node(self).status().groups.locks;
  }

  /** Takes 50 ms. */
  submit(self: string, command: QueueCommand): QueueResult | undefined {
    const result = follow(this.#running.get(self)!.client().submit$(command));
    this.run(50);
    return result.value;
  }

  /** Takes 50 ms. */
  holder(self: string, lock = 'x'): string | null | undefined {
    const answer = follow(this.#running.get(self)!.client().query$(lock));
    this.run(50);
    return answer.value === null ? null : answer.value?.holder;
  }
}
