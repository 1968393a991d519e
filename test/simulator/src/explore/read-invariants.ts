import type { Invariant, ListClient, Observer, Operation, Report, Subject, Workload } from '@synod/core/simulation';

/** A read that sees at least what callers of this node were told: it may cost no message. */
export const GLANCE = 'glance';

/** Of 1000 reads, so many are such ones. */
const GLANCES = 300;

/** Whether callers read the length of one list. */
export const isOneList = ({ workload, model }: Subject<unknown>): boolean => {
  const { op, key } = workload.probe('');
  return model === undefined && op === 'append' && key === undefined;
};

/** Callers of a list that read it in this way, too. */
export const glancing = (workload: Workload<ListClient>): Workload<ListClient> => ({
  ...workload,
  next: (random, id) => {
    const drawn = workload.next(random, id);
    return drawn.op === 'length' && random.chance(GLANCES) ? { op: GLANCE } : drawn;
  },
  ask: (client, asked, deadline) =>
    asked.op === GLANCE ? client.query$('count', { deadline, consistency: 'sequential' }) : workload.ask(client, asked, deadline),
});

/** SequentialRead: a sequential read sees all that callers of its node were told before it began, in this life of the node. */
export const sequentialRead: Invariant = { name: 'SequentialRead', watch: (report) => new SequentialRead(report) };

class SequentialRead implements Observer {
  readonly traces = [];
  /** By node, how long the list is at least, as its callers know. */
  readonly #known = new Map<string, number>();
  /** By operation, what callers of its node knew when it began. */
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
      this.report(`a sequential read at ${node} sees ${result} commands, where callers of this node were told of ${before} before`);
    this.#known.set(node, Math.max(this.#known.get(node) ?? 0, op === 'append' ? result + 1 : result));
  }
}
