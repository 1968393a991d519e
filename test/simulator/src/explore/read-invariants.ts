import type { Invariant, ListClient, Observer, Operation, Report, Subject, Workload } from '@synod/core/simulation';

/** A sequential read, which sees at least the results returned to callers on this node, and may need no message. */
export const GLANCE = 'glance';

/** The share of sequential reads, per mille. */
const GLANCES = 300;

/** Returns true if the clients read the length of a single list. */
export const isOneList = ({ workload, model }: Subject<unknown>): boolean => {
  const { op, key } = workload.probe('');
  return model === undefined && op === 'append' && key === undefined;
};

/** Adds sequential reads to a list workload. */
export const glancing = (workload: Workload<ListClient>): Workload<ListClient> => ({
  ...workload,
  next: (random, id) => {
    const drawn = workload.next(random, id);
    return drawn.op === 'length' && random.chance(GLANCES) ? { op: GLANCE } : drawn;
  },
  ask: (client, asked, deadline) =>
    asked.op === GLANCE ? client.query$('count', { deadline, consistency: 'sequential' }) : workload.ask(client, asked, deadline),
});

/** SequentialRead: a sequential read reflects every result that the same incarnation of its node returned before the read started. */
export const sequentialRead: Invariant = { name: 'SequentialRead', watch: (report) => new SequentialRead(report) };

class SequentialRead implements Observer {
  readonly traces = [];
  /** For each node, the minimum length of the list that its callers have observed. */
  readonly #known = new Map<string, number>();
  /** For each operation, that minimum at the time of its call. */
  readonly #before = new Map<string, number>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#known.delete(node);
  }

  invoked({ id, node, op }: Operation): void {
    if (op === GLANCE) this.#before.set(id, this.#known.get(node) ?? 0);
  }

  answered({ id, node, op, outcome, result }: Operation): void {
    if (outcome !== 'done' || typeof result !== 'number') return;
    const before = this.#before.get(id) ?? 0;
    if (op === GLANCE && result < before)
      this.report(`a sequential read at ${node} sees ${result} commands, although callers of this node had already seen ${before}`);
    this.#known.set(node, Math.max(this.#known.get(node) ?? 0, op === 'append' ? result + 1 : result));
  }
}
