import type { LogPosition, StateMachine } from '@synod/core';
import type { ReplicaRecorder } from '@synod/core/simulation';

/** Appends the unique value `op` to the list of this key. */
export interface AddTo {
  readonly key: string;
  readonly op: string;
}

/** Append-only lists by key. A command appends to one list and returns the index, and a query returns the length of one list. */
export class Lists implements StateMachine<AddTo, number, string, number> {
  #lists = new Map<string, string[]>();
  #count = 0;
  #digest = 0;

  constructor(private readonly recorder: ReplicaRecorder) {}

  apply({ key, op }: AddTo, at: LogPosition): number {
    const place = this.#add(key, op);
    this.recorder.applied(at, op, this.#count - 1, this.#digest);
    return place;
  }

  query(key: string): number {
    return this.#lists.get(key)?.length ?? 0;
  }

  /** Sorted by key, since replicas may have created the lists in different orders. */
  snapshot(): Iterable<Uint8Array> {
    const sorted = [...this.#lists].sort(([a], [b]) => (a < b ? -1 : 1));
    return [new TextEncoder().encode(JSON.stringify(sorted))];
  }

  restore(pieces: Iterable<Uint8Array>): void {
    this.#lists = new Map();
    this.#count = 0;
    this.#digest = 0;
    for (const piece of pieces)
      for (const [key, ops] of JSON.parse(new TextDecoder().decode(piece)) as [string, string[]][])
        for (const op of ops) this.#add(key, op);
    this.recorder.restored([...this.#lists.values()].flat(), this.#digest);
  }

  #add(key: string, op: string): number {
    const list = this.#lists.getOrInsert(key, []);
    const place = list.push(op) - 1;
    this.#count++;
    // Independent of the order in which the lists grew.
    this.#digest = (this.#digest + digestOf(`${key} ${place} ${op}`)) >>> 0;
    return place;
  }
}

const digestOf = (text: string): number => {
  let digest = text.length;
  for (let i = 0; i < text.length; i++) digest = Math.imul(digest ^ text.charCodeAt(i), 0x01000193);
  return digest;
};
