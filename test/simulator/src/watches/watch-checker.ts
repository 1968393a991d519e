import type { Coverage, Invariant, Observer, Report } from '@synod/core/simulation';
import { resultAt, type WatchedQuery } from './watched-query.js';

const INVARIANTS = ['WatchLinearizable', 'WatchAdvances', 'WatchCurrent'] as const;
const SITUATIONS = ['a watch on a client node emits a change', 'a watch emits after another node has crashed'] as const;

type WatchInvariant = (typeof INVARIANTS)[number];

/** One subscription, as the checker knows it. */
export interface CheckedWatch {
  readonly node: string;
  readonly isOnClient: boolean;
  readonly query: WatchedQuery;
  /** The longest list that any caller had observed when the watch began. */
  readonly observedLength: number;
  /** The number of crashes in the history when the watch began. */
  readonly crashes: number;
  result?: number;
}

const nameOf = ({ node, query }: CheckedWatch): string => `the watch of ${JSON.stringify(query)} on ${node}`;

/** Compares the results of the watches of the list with the results of calls, and with the replicas. */
export class WatchChecker {
  readonly #reports = new Map<WatchInvariant, Report>();
  readonly #counters = new Map<(typeof SITUATIONS)[number], () => void>();
  readonly #watches = new Set<CheckedWatch>();
  /** The value of `#observedLength` at the start of each pending call. */
  readonly #observedByCall = new Map<string, number>();
  #observedLength = 0;
  #executedLength = 0;
  #crashes = 0;

  readonly invariants: readonly Invariant[] = INVARIANTS.map((name) => ({
    name,
    watch: (report) => {
      this.#reports.set(name, report);
      return name === 'WatchLinearizable' ? this.#observeHistory() : {};
    },
  }));

  readonly coverage: readonly Coverage[] = SITUATIONS.map((name) => ({
    name,
    watch: (seen) => {
      this.#counters.set(name, seen);
      return {};
    },
  }));

  /** The length of the longest list that a replica holds. */
  get executedLength(): number {
    return this.#executedLength;
  }

  /** The open watches whose last result is not that of the latest state. */
  get outdated(): readonly CheckedWatch[] {
    return [...this.#watches].filter(({ query, result }) => result !== resultAt(this.#executedLength, query));
  }

  begin(node: string, isOnClient: boolean, query: WatchedQuery): CheckedWatch {
    const watch = { node, isOnClient, query, observedLength: this.#observedLength, crashes: this.#crashes };
    this.#watches.add(watch);
    return watch;
  }

  end(watch: CheckedWatch): void {
    this.#watches.delete(watch);
  }

  onResult(watch: CheckedWatch, result: number): void {
    const { query, result: previous } = watch;
    const [min, max] = [resultAt(watch.observedLength, query), resultAt(this.#executedLength, query)];
    if (previous !== undefined && result <= previous) this.#report('WatchAdvances', `${nameOf(watch)} emitted ${result} after ${previous}`);
    if (result < min || result > max || resultAt(result, query) !== result)
      this.#report(
        'WatchLinearizable',
        `${nameOf(watch)} emitted ${result}, but the query had the results ${min} to ${max} since it began`,
      );
    watch.result = result;
    this.#observedLength = Math.max(this.#observedLength, result);
    if (previous !== undefined && watch.isOnClient) this.#counters.get('a watch on a client node emits a change')?.();
    if (previous !== undefined && this.#crashes > watch.crashes) this.#counters.get('a watch emits after another node has crashed')?.();
  }

  onError(watch: CheckedWatch, error: Error): void {
    this.#report('WatchCurrent', `${nameOf(watch)} failed: ${error.message}`);
  }

  /** Reports the first outdated watch. The log has not grown for `idleMs`. */
  requireCurrent(idleMs: number): void {
    const [watch] = this.outdated;
    if (watch === undefined) return;
    const latest = resultAt(this.#executedLength, watch.query);
    this.#report(
      'WatchCurrent',
      `${idleMs} ms after the last call, ${nameOf(watch)} shows ${watch.result ?? 'nothing'} instead of ${latest}`,
    );
  }

  #observeHistory(): Observer {
    this.#watches.clear();
    this.#observedByCall.clear();
    [this.#observedLength, this.#executedLength, this.#crashes] = [0, 0, 0];
    return {
      traces: [],
      crashed: () => void this.#crashes++,
      applied: ({ position }) => {
        this.#executedLength = Math.max(this.#executedLength, position + 1);
      },
      invoked: ({ id }) => void this.#observedByCall.set(id, this.#observedLength),
      answered: ({ id, op, outcome, result }) => {
        const observed = this.#observedByCall.get(id) ?? 0;
        this.#observedByCall.delete(id);
        if (outcome !== 'done') return;
        // Both calls return the length that they found.
        const length = result as number;
        if (length < observed)
          this.#report('WatchLinearizable', `${id} found ${length} elements, although ${observed} were observed before`);
        this.#observedLength = Math.max(this.#observedLength, op === 'append' ? length + 1 : length);
      },
    };
  }

  #report(invariant: WatchInvariant, violation: string): void {
    this.#reports.get(invariant)?.(violation);
  }
}
