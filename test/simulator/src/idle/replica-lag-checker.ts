import type { Invariant, World } from '@synod/core/simulation';
import type { IdleScenario } from './scenario.js';

const NAME = 'IdleReplicasCurrent';
export const SAMPLE_INTERVAL_MS = 2500;
/** Max time in ms for which a replica may lag after a fault. Nodes that have lost each other try again after up to 5 s. */
const RECOVERY_MS = 10_000;

/**
 * Checks IdleReplicasCurrent: every live replica of a quiesced leader has its commit index. It also holds for an idle leader that cannot
 * quiesce. A replica must have executed what any other had at the previous sample.
 */
export class ReplicaLagChecker {
  readonly counts = { 'checks of replicas': 0, 'checks under a quiesced leader': 0 };
  readonly #quiesced = new Set<string>();
  #commit = 0;

  /** Tracks which leaders are quiesced. */
  readonly invariant: Invariant = {
    name: NAME,
    watch: () => ({
      traces: ['rest', 'wake', 'lead'],
      traced: (node, { event }) => void (event === 'rest' ? this.#quiesced.add(node) : this.#quiesced.delete(node)),
      crashed: (node) => void this.#quiesced.delete(node),
    }),
  };

  constructor(private readonly disturbances: IdleScenario['disturbances']) {}

  sample(world: World): void {
    const now = world.now();
    const mayLag = this.disturbances.some(({ from, to }) => from <= now && now < to + RECOVERY_MS);
    const commit = this.#commit;
    if (!mayLag) this.counts['checks of replicas']++;
    if (!mayLag && this.#quiesced.size > 0) this.counts['checks under a quiesced leader']++;
    for (const node of world.cluster.playing('learner')) {
      const host = world.host(node);
      if (!host.up) continue;
      const { applied = 0 } = host;
      this.#commit = Math.max(this.#commit, applied);
      if (mayLag || applied >= commit) continue;
      const leader = this.#quiesced.size > 0 ? `leader ${[...this.#quiesced].join(', ')} is quiesced` : 'no leader is quiesced';
      world.report(NAME, `${node} has executed ${applied} of ${commit} slots, ${RECOVERY_MS} ms or more after the last fault; ${leader}`);
    }
  }
}
