import type { Observable } from 'rxjs';
import type { Invocation } from './linearizability/history-format.js';
import type { SeededRandom } from './seeded-random.js';

/** Defines the operations of simulated clients. `Client` is the type that `node.of` returns for the group or value. */
export interface Workload<Client> {
  /** Draws a client's next operation. `id` is unique in the run. */
  next(random: SeededRandom, id: string): Invocation;
  /** Performs an operation, with a `deadline` in ms. Emits the client's result, or its error. */
  ask(client: Client, invocation: Invocation, deadline: number): Observable<unknown>;
  /** Converts a result to plain data for checkers. By default the result is unchanged. */
  readResult?(result: unknown): unknown;
  /**
   * Set if an operation with an unknown outcome has no time limit, and may take effect until the next read of the data that it touches.
   * With `'read after its node'`, that read counts only if the node that took the operation has stopped before it.
   */
  readonly settledBy?: 'read' | 'read after its node';
  /** Returns a write operation that every node must be able to execute once the faults are over. */
  probe(id: string): Invocation;
}
