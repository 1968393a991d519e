import type { Applied, Invariant, Observer, Operation, Report, Restored } from '@synod/core/simulation';

/**
 * Linearizable (Herlihy and Wing, 1990), for keyed lists. As for a single list, the order is observed at the replicas. A search would take
 * too long when many clients time out, since the order of their operations is unknown. Each command is executed at most once, and a refused
 * command never.
 */
export const linearizableLists: Invariant = { name: 'Linearizable', watch: (report) => new LinearizableLists(report) };

/** The list of a key as it was first executed, and the highest rank of an answered operation. */
interface Known {
  readonly ops: string[];
  readonly places: Map<string, number>;
  reached: number;
  by: string;
}

/** Returns the value that an operation appends, or the id of an operation that appends nothing. */
const nameOf = ({ arg, id }: Operation): string => String(arg ?? id);

class LinearizableLists implements Observer {
  readonly #lists = new Map<string, Known>();
  /** The key of each appended value. */
  readonly #keys = new Map<string, string>();
  /** For each appended value or read, the highest rank that had been answered when it was invoked. */
  readonly #floors = new Map<string, { readonly standing: number; readonly by: string }>();
  /** The lengths of each node's lists. */
  readonly #lengths = new Map<string, Map<string, number>>();
  readonly #refused: Operation[] = [];

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#lengths.set(node, new Map());
  }

  invoked(operation: Operation): void {
    const { key = '' } = operation;
    const { reached, by } = this.#of(key);
    this.#keys.set(nameOf(operation), key);
    this.#floors.set(nameOf(operation), { standing: reached, by });
  }

  applied({ node, op }: Applied): void {
    this.#grow(node, op);
  }

  restored({ node, ops }: Restored): void {
    this.booted(node);
    for (const op of ops) this.#grow(node, op);
  }

  answered(operation: Operation): void {
    const { op, key = '', outcome, result } = operation;
    const id = nameOf(operation);
    if (outcome === 'refused') this.#refused.push(operation);
    if (outcome !== 'done') return;
    const known = this.#of(key);
    const isRead = op === 'length';
    const standing = isRead ? 2 * (result as number) : 2 * (result as number) + 1;
    if (isRead) this.#compare(id, standing);
    else if (known.places.get(id) !== result) this.report(`${id} returned index ${result}, but was executed at ${known.places.get(id)}`);
    if ((result as number) > known.ops.length) this.report(`${id} read length ${result}, but only ${known.ops.length} were executed`);
    if (standing > known.reached) Object.assign(known, { reached: standing, by: id });
  }

  converged(): void {
    for (const operation of this.#refused)
      if (this.#of(operation.key ?? '').places.has(nameOf(operation)))
        this.report(`${nameOf(operation)} was refused (${operation.reason}), and yet executed`);
  }

  #grow(node: string, op: string): void {
    const key = this.#keys.get(op) as string;
    const lengths = this.#lengths.get(node) as Map<string, number>;
    const place = lengths.get(key) ?? 0;
    lengths.set(key, place + 1);
    const { ops, places } = this.#of(key);
    if (place < ops.length) {
      if (ops[place] !== op) this.report(`${node} has ${op} at place ${place} of ${key}, where others have ${ops[place]}`);
      return;
    }
    if (places.has(op)) this.report(`${node} executed ${op} twice: at places ${places.get(op)} and ${place} of ${key}`);
    ops.push(op);
    places.set(op, place);
    this.#compare(op, 2 * place + 1);
  }

  #compare(id: string, standing: number): void {
    const floor = this.#floors.get(id);
    if (floor !== undefined && standing < floor.standing)
      this.report(`${id} came after ${floor.by} was answered, but stands before it (at ${standing}, not above ${floor.standing})`);
  }

  #of(key: string): Known {
    return this.#lists.getOrInsertComputed(key, () => ({ ops: [], places: new Map(), reached: -1, by: '' }));
  }
}
