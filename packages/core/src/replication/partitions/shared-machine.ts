import { MalformedError } from '../../encoding/byte-reader-writer.js';
import type { Codec } from '../codec.js';
import { restoringOf } from '../machine-forwarding.js';
import type { IncrementalRestore, LogPosition, StateMachine, StateMachineCodecs } from '../state-machine.js';
import { plainData } from '../values/plain-data-codec.js';
import { managedStateOf, setManagedState } from '../values/value-machine.js';
import { valueSnapshot } from '../values/wrapper-registry.js';
import { type PartitionCall, partitionCodec } from './codecs.js';
import { combinedDigest, SharedValues } from './shared-values.js';

/**
 * Size in bytes of the prefix of each snapshot chunk: the index of the partition's state machine that wrote the chunk, as a little-endian
 * u16. This format is persisted.
 */
const INDEX_BYTES = 2;

/**
 * The state machine of a log that several partitions share. Each partition has its own machine, to which its calls are dispatched.
 * Partition `p` belongs to log `p % logs`, where its machine has the index `floor(p / logs)`.
 */
export class SharedMachine implements StateMachine<PartitionCall, unknown, PartitionCall> {
  readonly codecs: Partial<StateMachineCodecs<PartitionCall, unknown, PartitionCall>>;
  readonly resultsAreOwn: boolean;
  readonly engine?: string;
  readonly digest?: () => string;
  readonly takeWriteDigest?: () => number;
  readonly deadline?: () => number | undefined;
  readonly isObserved?: () => boolean;
  /**
   * The partitions' values combined into one state, so that a slot can be rolled back across them. Undefined unless all partitions are
   * replicated values.
   */
  readonly #values: SharedValues | undefined;
  /** The indexes of the partitions' machines that may have changed since `takeWriteDigest` was last called. */
  readonly #touched: number[] = [];
  /** For each partition's machine, true if its index is in `#touched`. */
  readonly #isTouched: boolean[];

  constructor(
    readonly machines: readonly StateMachine[],
    log: number,
    private readonly logs: number,
  ) {
    const { codecs, engine } = machines[0] as StateMachine;
    const codecWithPartition = (kind: 'command' | 'query'): Codec<PartitionCall> => partitionCodec(codecs?.[kind] ?? plainData(kind));
    this.codecs = { ...codecs, command: codecWithPartition('command'), query: codecWithPartition('query') };
    this.resultsAreOwn = machines.every(({ resultsAreOwn }) => resultsAreOwn === true);
    this.#isTouched = machines.map(() => false);
    if (engine !== undefined) this.engine = engine;
    if (machines.every(({ digest }) => digest !== undefined)) this.digest = () => combinedDigest(machines, (each) => each.digest?.()) ?? '';
    if (machines.some(({ takeWriteDigest }) => takeWriteDigest !== undefined)) this.takeWriteDigest = () => this.#takeWriteDigest();
    if (machines.some(({ deadline }) => deadline !== undefined)) this.deadline = () => this.#earliestDeadline();
    if (machines.some(({ isObserved }) => isObserved !== undefined)) this.isObserved = () => machines.some((each) => each.isObserved?.());
    const states = machines.flatMap((machine) => managedStateOf(machine) ?? []);
    this.#values =
      states.length === machines.length
        ? new SharedValues(
            states,
            (index) => log + index * logs,
            () => this.#takeWriteDigest(),
          )
        : undefined;
    if (this.#values !== undefined) setManagedState(this, this.#values);
    this.#touchAll();
  }

  apply({ partition, call }: PartitionCall, at: LogPosition): unknown {
    return this.#touch(Math.floor(partition / this.logs)).apply(call, at);
  }

  query({ partition, call }: PartitionCall): unknown {
    return this.#machineOf(partition).query(call);
  }

  validate({ partition, call }: PartitionCall): void {
    this.#machineOf(partition).validate?.(call);
  }

  commandName({ partition, call }: PartitionCall): string {
    return `${this.#machineOf(partition).commandName?.(call) ?? 'a command'} in partition ${partition}`;
  }

  removes({ partition, call }: PartitionCall): boolean {
    return this.#machineOf(partition).removes?.(call) ?? false;
  }

  advance(time: number): void {
    for (const [index, machine] of this.machines.entries())
      if ((machine.deadline?.() ?? Number.POSITIVE_INFINITY) <= time) this.#touch(index).advance?.(time);
  }

  onClusterRestore(): void {
    for (const machine of this.machines) machine.onClusterRestore?.();
  }

  snapshot(): Iterable<Uint8Array> {
    const chunks = indexedChunks(this.machines.map((machine) => machine.snapshot()));
    return this.#values === undefined ? chunks : valueSnapshot(chunks);
  }

  restore(chunks: Iterable<Uint8Array>): void {
    const restoring = this.restoring();
    for (const chunk of chunks) restoring.add(chunk);
    restoring.finish();
  }

  restoring(): IncrementalRestore {
    const restorings = this.machines.map(restoringOf);
    return {
      add: (chunk) => {
        const restoring = chunk.length < INDEX_BYTES ? undefined : restorings[(chunk[0] as number) | ((chunk[1] as number) << 8)];
        if (restoring === undefined) throw new MalformedError('a snapshot chunk belongs to no partition of this log');
        restoring.add(chunk.subarray(INDEX_BYTES));
      },
      finish: () => {
        this.#touchAll();
        for (const restoring of restorings) restoring.finish();
      },
    };
  }

  #machineOf(partition: number): StateMachine {
    return this.machines[Math.floor(partition / this.logs)] as StateMachine;
  }

  /**
   * Returns the state machine of the partition at `index`, for a caller that is about to modify it. Includes that partition in the slot's
   * transaction and in the next digest of writes.
   */
  #touch(index: number): StateMachine {
    if (this.#isTouched[index] === false) {
      this.#isTouched[index] = true;
      this.#touched.push(index);
    }
    this.#values?.enlist(index);
    return this.machines[index] as StateMachine;
  }

  #touchAll(): void {
    for (const index of this.machines.keys()) this.#touch(index);
  }

  /**
   * Returns a digest of all partitions' writes since the last call, for detecting divergence. A partition without writes adds nothing, so
   * the result does not depend on which partitions a replica has restored or rolled back.
   */
  #takeWriteDigest(): number {
    let digest = 0;
    for (let index = this.#touched.pop(); index !== undefined; index = this.#touched.pop()) {
      this.#isTouched[index] = false;
      digest = (digest + Math.imul((this.machines[index] as StateMachine).takeWriteDigest?.() ?? 0, 2 * index + 1)) | 0;
    }
    return digest >>> 0;
  }

  #earliestDeadline(): number | undefined {
    let earliest: number | undefined;
    for (const machine of this.machines) {
      const deadline = machine.deadline?.();
      if (deadline !== undefined && (earliest === undefined || deadline < earliest)) earliest = deadline;
    }
    return earliest;
  }
}

function* indexedChunks(snapshots: readonly Iterable<Uint8Array>[]): Generator<Uint8Array> {
  let index = 0;
  try {
    for (; index < snapshots.length; index++)
      for (const chunk of snapshots[index] as Iterable<Uint8Array>) {
        const indexed = new Uint8Array(INDEX_BYTES + chunk.length);
        indexed.set([index & 0xff, index >>> 8]);
        indexed.set(chunk, INDEX_BYTES);
        yield indexed;
      }
  } finally {
    // If the combined snapshot was not read to its end, close the snapshots of the remaining partitions to free their resources.
    for (const snapshot of snapshots.slice(index + 1)) snapshot[Symbol.iterator]().return?.();
  }
}
