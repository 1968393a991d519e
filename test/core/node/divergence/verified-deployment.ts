import { colocated, createNode, group, multiPaxos, type Node, stateMachine, type Topology } from '@synod/core';
import { calm, quickDisk, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect } from 'vitest';
import { follow } from '../../../support/follow.js';
import { ORIGINAL, type Program, VerifiedList } from './verified-list.js';

export const IDS = ['a', 'b', 'c'];
const LONG_DEADLINE = { deadline: 60_000 };

type Settings = Parameters<typeof multiPaxos>[0];

const listWith = (program: Program, settings: Settings) =>
  group(
    'list',
    multiPaxos(settings),
    stateMachine(() => new VerifiedList(program)),
  );

/** A `World` of the simulator whose nodes can be restarted with other programs. Recorded regression seeds depend on its schedule. */
export class Deployment {
  readonly world: World;
  readonly acknowledged: string[] = [];
  readonly failures: Error[] = [];
  readonly logged: string[] = [];
  readonly #groups = new Map<string, ReturnType<typeof listWith>>();
  #commands = 0;

  constructor(
    seed = 1,
    readonly cluster: Topology = colocated(IDS),
    programOf: (id: string) => Program = () => ORIGINAL,
    newcomers: readonly string[] = [],
    private readonly settings: Settings = {},
  ) {
    const nodes = [...cluster.nodes, ...newcomers];
    for (const id of nodes) this.#groups.set(id, listWith(programOf(id), settings));
    const logged = (_node: string, level: string, message: string): void => {
      if (level !== 'info') this.logged.push(message);
    };
    this.world = new World({
      seed,
      nodes,
      cluster,
      network: calm,
      disk: quickDisk,
      restart: () => 3_600_000,
      mayFail: (error) => this.failures.push(error) > 0,
      create: (parts) => {
        const observer: typeof parts.observer = Object.create(parts.observer, { logged: { value: logged } });
        const storage = logStorage({ disk: parts.disk, segmentBytes: 65_536 });
        const joins = newcomers.includes(parts.id) || this.world.wiped.has(parts.id);
        return createNode({ self: parts.id, cluster, joins }, simulated({ ...parts, observer }), storage, this.#groupOf(parts.id));
      },
    });
    this.world.boot();
    this.world.runFor(3000);
  }

  #groupOf(id: string): ReturnType<typeof listWith> {
    return this.#groups.get(id) as ReturnType<typeof listWith>;
  }

  node(id: string): Node {
    return this.world.host(id).node as Node;
  }

  get leader(): string {
    return this.node(this.world.up[0] as string).status().groups.list?.leader as string;
  }

  /** Submits a command, and calls `then` once it is acknowledged. */
  submit(id: string, then: () => void = () => {}): void {
    const command = `command ${this.#commands++}`;
    const next = (item: string | null): void => {
      this.acknowledged.push(item ?? command);
      then();
    };
    this.node(id)
      .of(this.#groupOf(id))
      .submit$(command, LONG_DEADLINE)
      .subscribe({ next, error: () => {} });
  }

  /** Keeps two callers busy on each node until that node stops. */
  startLoad(): void {
    const call = (id: string): void => this.submit(id, () => call(id));
    for (const id of [...this.world.up, ...this.world.up]) call(id);
  }

  runUntilAcknowledged(more: number): void {
    const count = this.acknowledged.length + more;
    expect(this.world.runUntil(() => this.acknowledged.length >= count, 20_000, 0.1)).toBe(true);
  }

  stopGracefully(id: string): void {
    if (!this.world.up.includes(id)) return;
    const stopped = follow((this.node(id) as Node & { stopGracefully$: Node['stop$'] }).stopGracefully$());
    expect(this.world.runUntil(() => stopped.completed || !this.world.up.includes(id), 60_000, 1)).toBe(true);
    if (this.world.up.includes(id)) this.world.crash(id);
  }

  deploy(program: Program, ids = this.cluster.nodes): void {
    for (const id of ids) if (this.world.up.includes(id)) this.world.crash(id);
    for (const id of ids) {
      this.#groups.set(id, listWith(program, this.settings));
      this.world.restart(id);
    }
    expect(this.world.runUntil(() => this.world.up.every((id) => this.world.host(id).running), 20_000, 0.1)).toBe(true);
  }

  /** Reads on each running node at once. Returns, for each node that answers, the acknowledged commands that it lacks. */
  missing(consistency: 'linearizable' | 'local' = 'linearizable'): string[][] {
    const expected = [...this.acknowledged];
    const reads = this.world.up.map((id) =>
      follow(
        this.node(id)
          .of(this.#groupOf(id))
          .query$(null, { ...LONG_DEADLINE, consistency }),
      ),
    );
    this.world.runFor(8000);
    const lists = reads.flatMap(({ value }) => (value === undefined ? [] : [new Set(value)]));
    return lists.map((list) => expected.filter((command) => !list.has(command)));
  }
}
