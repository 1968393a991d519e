import type { Observable } from 'rxjs';
import type { Invocation } from './linearizability/history.js';
import type { SeededRandom } from './seeded-random.js';

/** Defines the operations of simulated clients. `Client` is the type that `node.of(group)` returns. */
export interface Workload<Client> {
  /** Draws a client's next operation. `id` is unique in the run. */
  next(random: SeededRandom, id: string): Invocation;
  /** Performs an operation, with a `deadline` in ms. Emits the client's result, or its error. */
  ask(client: Client, invocation: Invocation, deadline: number): Observable<unknown>;
  /** Converts a result to plain data for checkers. By default the result is unchanged. */
  readResult?(told: unknown): unknown;
  /**
   * Present if the protocol guarantees only that an operation with an unknown outcome may take effect until the data it touches is read.
   * With `'read after its node'`, that read must come after the operation's node has stopped.
   */
  readonly settledBy?: 'read' | 'read after its node';
  /** Returns a write operation that every node must be able to execute once the faults are over. */
  probe(id: string): Invocation;
}
