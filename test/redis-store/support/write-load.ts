import type { ListenAddress } from '@synod/run/internal/settings';
import { expect, onTestFinished } from 'vitest';
import { checkConvergence, checkNoDuplicateWrites, checkNoLostWrites } from '../../../packages/redis-store/src/demo/checks.js';
import { DemoWriter } from '../../../packages/redis-store/src/demo/demo-writer.js';
import { WriteHistory } from '../../../packages/redis-store/src/demo/write-history.js';
import type { ProcessCluster } from '../../support/process-cluster.js';
import { byTier } from '../../support/tier.js';

const CONVERGENCE_TIMEOUT_MS = 60_000;
/** Without a delay, the writers take most of the CPU that starting nodes need. */
const THINK_TIME_MS = byTier(100, 0);

/** Clients that write to the store of a `ProcessCluster` continuously, and record which writes were acknowledged. */
export class WriteLoad {
  readonly #journal = new WriteHistory();
  /** Shared with the writers, which see each change. */
  readonly #addresses: ListenAddress[] = [];
  #writers: readonly DemoWriter[] = [];
  #writerCount = 0;

  constructor(private readonly cluster: ProcessCluster) {
    this.useNodes(cluster.ids);
    // Not awaited: a writer that waits for a reply ends when the cluster is closed.
    onTestFinished(() => {
      for (const writer of this.#writers) void writer.stop();
    });
  }

  /** Sets the nodes that the writers connect to, and that `verify` checks. */
  useNodes(ids: readonly string[]): void {
    this.#addresses.splice(0, Number.POSITIVE_INFINITY, ...ids.map((id) => this.cluster.clientAddress(id)));
  }

  start(writers: number): void {
    this.#writers = Array.from(
      { length: writers },
      (_, i) => new DemoWriter(`w${this.#writerCount++}`, this.#addresses, this.#journal, i, THINK_TIME_MS),
    );
  }

  /** Resolves once `count` more writes are acknowledged, at least one of which was sent after this call. */
  async progress(count = 1): Promise<void> {
    const target = this.#journal.keys.length + count;
    do await this.#journal.awaitRecoveryMs();
    while (this.#journal.keys.length < target);
  }

  /** Runs `writers` clients until `count` more writes are acknowledged. */
  async write(writers: number, count: number): Promise<void> {
    this.start(writers);
    await this.progress(count);
    await this.#stop();
  }

  /** Stops the writers. Asserts that the replicas converge, and that each has every acknowledged write exactly once. */
  async verify(label?: string): Promise<void> {
    await this.#stop();
    const checks = [await checkConvergence(this.#addresses, CONVERGENCE_TIMEOUT_MS)];
    for (const address of this.#addresses)
      checks.push(await checkNoLostWrites(this.#journal, address), await checkNoDuplicateWrites(this.#journal, address));
    expect(
      checks.filter(({ ok }) => !ok),
      label,
    ).toEqual([]);
  }

  async #stop(): Promise<void> {
    await Promise.all(this.#writers.map((writer) => writer.stop()));
  }
}
