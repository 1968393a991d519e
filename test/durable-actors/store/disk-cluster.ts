import { colocated, LOGGER, SCHEDULER } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { DurableActor, durableActors } from '@synod/durable-actors';
import type { DurableActorsStatus } from '@synod/durable-actors/internal';
import { DISK_OPTIONS } from '../../../packages/durable-actors/src/store/create-store.js';
import { isIntact } from '../../../packages/durable-actors/src/store/file/row-encoding.js';
import { MemoryDirectory, type MemoryFile, type MemoryFiles } from '../../simulator/src/actors/memory-directory.js';
import { part } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

class Doc extends DurableActor {
  state = { text: '' };

  write(text: string): void {
    this.state.text = text;
  }
  read(): string {
    return this.state.text;
  }
}

/** The actors that are written once, and then lie idle. */
export const COLD_KEYS = Array.from({ length: 40 }, (_, i) => `cold${10 + i}`);
export const textOf = (key: string): string => key.padEnd(3000, '.');

const MAX_WRITE_MS = 20;
/** So small that a copy reaches its file chunk by chunk. */
const MAX_RESIDENT_BYTES = 20_000;
const RESTART_INTERVAL_MS = 500;
const CALL = { deadline: 6000 };

const keyIn = (file: MemoryFile, actor: string): string | undefined =>
  [...file.contents.keys()].find((key) => key.endsWith(`Doc/${actor}`));

const hasIntact = (file: MemoryFile, actor: string): boolean => {
  const key = keyIn(file, actor);
  return key !== undefined && isIntact(key, file.contents.get(key) as Uint8Array);
};

/**
 * Nodes with durable actors in simulated files, and a supervisor. Each step that deletes or condemns a file is checked against the
 * invariant: if a correct copy of an actor existed before, one exists afterwards.
 */
export class DiskCluster {
  readonly actors = durableActors({
    actors: { Doc },
    leaseTimeout: 1000,
    log: { snapshot: { bytes: 2 ** 16 }, commandBytes: 2 ** 15, tail: 1 },
  });
  readonly cluster: VirtualCluster;
  readonly random: SeededRandom;
  readonly violations: string[] = [];
  readonly capacities = new Map<string, number>();
  /** The nodes that the supervisor leaves down. */
  readonly down = new Set<string>();
  /** The actors that the log may have a later commit for, so that a replica needs their records. */
  readonly #needed = new Set<string>();
  readonly #files = new Map<string, MemoryFiles>();

  /** `absent` is a node that stops before the log is first truncated. */
  constructor(
    seed = 1,
    readonly nodes: readonly string[] = ['a', 'b', 'c'],
    absent?: string,
  ) {
    this.random = new SeededRandom(seed);
    const parts = (id: string) => [this.actors, this.#diskOf(id)];
    this.cluster = new VirtualCluster({ topology: colocated(nodes), seed, mayFail: true, parts }).startAll();
    if (absent !== undefined) {
      this.write(absent, 'hot');
      this.cluster.crash(absent);
    }
    for (const key of ['hot', ...COLD_KEYS]) this.write(nodes[0] as string, key);
    this.compactLog();
  }

  filesOf(node: string): MemoryFiles {
    if (!this.#files.has(node)) this.#files.set(node, new Map());
    return this.#files.get(node) as MemoryFiles;
  }

  /** The newest file of a node. */
  fileOf(node: string): MemoryFile {
    return [...this.filesOf(node).values()].at(-1) as MemoryFile;
  }

  statusOf(node: string): DurableActorsStatus | undefined {
    return this.cluster.node(node).status().groups.actors?.durableActors as DurableActorsStatus | undefined;
  }

  /** Returns true if the node has one file, with all actors intact. */
  isWhole(node: string): boolean {
    const file = this.fileOf(node);
    return this.filesOf(node).size === 1 && !file.isCondemned && COLD_KEYS.every((key) => hasIntact(file, key));
  }

  /** Damages a record that is intact. */
  damage(node: string, actor: string, fault: 'flipBit' | 'hide' = 'flipBit'): void {
    const file = this.fileOf(node);
    if (file !== undefined && hasIntact(file, actor)) file[fault](keyIn(file, actor) as string);
  }

  /** Starts a query, which never reaches the log. */
  query(node: string, key: string): void {
    this.cluster
      .node(node)
      .of(this.actors)
      .Doc.state(key, CALL)
      .catch(() => {});
  }

  /** Starts a call that writes nothing. */
  call(node: string, key: string): void {
    const call = this.cluster.node(node).of(this.actors).Doc.call$(key, 'read', [], CALL);
    call.subscribe({ error: () => {} });
  }

  /** Returns the result or the error. A retry of this call commits. */
  read(node: string, key: string): unknown {
    this.#needed.add(key);
    return this.cluster.outcome(this.cluster.node(node).of(this.actors).Doc.call$(key, 'read', [], CALL));
  }

  write(node: string, key: string, text = textOf(key)): unknown {
    if (text !== textOf(key)) this.#needed.add(key);
    return this.cluster.outcome(this.cluster.node(node).of(this.actors).Doc.call$(key, 'write', [text], CALL));
  }

  /** Writes until the earlier log is gone, and its rows are only in the files. */
  compactLog(): void {
    for (let i = 0; i < 20; i++) this.write(this.cluster.running[0] as string, 'hot', textOf(String(i)).repeat(3));
    this.cluster.run(3000);
  }

  /** Advances time, and restarts the nodes that have stopped. */
  supervise(ms: number, isDone = (): boolean => false): void {
    for (let elapsed = 0; elapsed < ms && !isDone(); elapsed += RESTART_INTERVAL_MS) {
      const { running } = this.cluster;
      for (const node of this.nodes) if (!running.includes(node) && !this.down.has(node)) this.restart(node);
      this.cluster.run(RESTART_INTERVAL_MS);
    }
  }

  restart(node: string): void {
    try {
      this.cluster.restart(node);
    } catch (error) {
      this.cluster.failures.push(error as Error);
    }
  }

  /** A condemned file counts only if the manual allows that: it has a wrong count, or the log needs a record that it has damaged. */
  #actorsWithCopy(): string[] {
    const mayBeCondemned = (file: MemoryFile): boolean =>
      file.hiddenEntries > 0 || COLD_KEYS.some((key) => this.#needed.has(key) && !hasIntact(file, key));
    const files = [...this.#files.values()].flatMap((each) => [...each.values()]);
    const kept = files.filter((file) => !file.isCondemned || mayBeCondemned(file));
    return COLD_KEYS.filter((key) => kept.some((file) => hasIntact(file, key)));
  }

  #diskOf(node: string) {
    return part(({ bind }) => {
      bind(DISK_OPTIONS).toDynamicValue((context) => {
        const scheduler = context.get(SCHEDULER);
        const defer = (step: () => void): unknown => scheduler.schedule(() => step(), this.random.between(0, MAX_WRITE_MS));
        const directory = new MemoryDirectory(this.filesOf(node), defer);
        Object.defineProperty(directory, 'capacityBytes', { get: () => this.capacities.get(node) ?? Number.POSITIVE_INFINITY });
        directory.scratch.freeBytes = () => 0;
        for (const action of ['remove', 'condemn'] as const) {
          const run = directory[action].bind(directory);
          directory[action] = (name) => {
            const before = this.#actorsWithCopy();
            run(name);
            const after = this.#actorsWithCopy();
            const lost = before.filter((key) => !after.includes(key));
            if (lost.length > 0) this.violations.push(`${action} of file ${name} on ${node} loses the last copy of ${lost}`);
          };
        }
        return { directory, keepsRows: true, logger: context.get(LOGGER), scheduler, maxResidentBytes: MAX_RESIDENT_BYTES };
      });
    });
  }
}
