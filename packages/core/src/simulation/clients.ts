import { defer, type Observable, type Subscription, switchMap, timer } from 'rxjs';
import type { Operation } from '../consensus/simulation-observer-types.js';
import { digestText } from '../encoding/digest.js';
import { errorFrom, RefusedError, StoppedError, type SynodError } from '../errors.js';
import { UnknownOutcomeError } from '../replication/client-types-and-errors.js';
import { between, type Delay } from './delay-distributions.js';
import type { Host } from './host.js';
import { LayeredValue } from './layered-value.js';
import type { Invocation } from './linearizability/history-format.js';
import type { ObserverDispatcher } from './observer-dispatcher.js';
import type { SeededRandom } from './seeded-random.js';
import type { Trace } from './trace.js';
import type { VirtualScheduler } from './virtual-scheduler.js';
import type { Workload } from './workload-interface.js';

/** The subset of `World` that clients use. */
interface ClientEnvironment {
  readonly clients: Clients[];
  readonly random: SeededRandom;
  readonly scheduler: VirtualScheduler;
  readonly trace: Trace;
  readonly observers: ObserverDispatcher;
  now(): number;
  host(id: string): Host;
}

/** The workload, number and timing of simulated clients. */
export interface ClientsOptions<Client> {
  readonly workload: Workload<Client>;
  /** The number of clients. Each has one operation in flight at a time. */
  readonly clients: number;
  /** The hosts whose nodes the clients use. */
  readonly nodes: readonly string[];
  /** Returns true if a node accepts requests. By default all do. */
  readonly acceptsRequests?: (node: string) => boolean;
  /** Returns the client object of the node on `host`. */
  readonly of: (host: Host) => Client;
  /** Timeout of an operation in ms. Default: 2,000. */
  readonly deadline?: number;
  /** Think time between a response and the client's next operation. Default: 0 to 20 ms. */
  readonly think?: Delay;
}

/** Options for a single operation. */
export interface Asking {
  /** Timeout in ms. Defaults to the timeout of all clients. */
  readonly deadline?: number;
  /** Max number of retries after an unknown outcome. Random by default. */
  readonly retries?: number;
  /** Delay in ms before each retry. Default: none. */
  readonly pause?: number;
}

interface ClientTiming {
  /** Timeout of an operation in ms. */
  readonly deadline: number;
  /** Delay between a response and the client's next operation, whether or not the operation succeeded. */
  readonly pace: Delay | undefined;
}

/** Max number of times that a client retries an unknown outcome under the same sequence number. Many clients never retry. */
const MAX_RETRIES = 2;

/**
 * Backoff in ms for a client that was refused or found no node. Without it, a client could retry forever without virtual time advancing.
 */
const BACKOFF_MS = between(5, 50);

/**
 * Simulated clients, each of which runs one operation at a time and records its outcome. If a client's node dies, the outcome is unknown,
 * and the client continues with its next operation on another node.
 */
export class Clients<Client = unknown> {
  readonly operations: Operation[] = [];
  readonly #random: SeededRandom;
  readonly #timing: LayeredValue<ClientTiming>;
  #running = true;
  #pending = 0;
  /**
   * How long in ms a command with an unknown outcome may still take effect, according to the latest error that any client received. Used
   * for operations whose node dies without responding.
   */
  #settledIn: number | undefined;

  constructor(
    private readonly world: ClientEnvironment,
    private readonly options: ClientsOptions<Client>,
  ) {
    this.#timing = new LayeredValue<ClientTiming>({ deadline: options.deadline ?? 2000, pace: undefined });
    world.clients.push(this as Clients);
    this.#random = world.random.split('clients');
    for (let i = 0; i < options.clients; i++) {
      const client = `client-${i}`;
      this.#scheduleNext(client, this.#random.split(client), 0, between(0, 10));
    }
  }

  /** Timeout in ms of an operation that starts at this moment. */
  get deadline(): number {
    return this.#timing.value.deadline;
  }

  /**
   * Lowers the timeout of all clients to `deadline` ms and, if `pace` is given, sets their delay between operations. Lasts until the
   * returned function is called.
   */
  shortenTimeouts(deadline: number, pace?: Delay): () => void {
    return this.#timing.add((below) => ({ deadline: Math.min(below.deadline, deadline), pace: pace ?? below.pace }));
  }

  /** The number of operations in flight. */
  get pending(): number {
    return this.#pending;
  }

  /** Stops all clients from starting new operations. */
  stop(): void {
    this.#running = false;
  }

  count(outcome: Operation['outcome']): number {
    return this.operations.reduce((sum, operation) => sum + Number(operation.outcome === outcome), 0);
  }

  /**
   * Starts one operation immediately on node `id`, as a separate client, and returns the operation's id. The default `invocation` is the
   * workload's `probe`, a write that every node must be able to execute.
   */
  invokeOnce(id: string, invocation?: Invocation, askOptions: Asking = {}): string {
    const operation = `probe-${this.operations.length}:0`;
    this.#invoke(operation, invocation ?? this.options.workload.probe(operation), this.world.host(id), askOptions, () => {});
    return operation;
  }

  /** Starts the workload's next operation as a separate client, on a random one of `nodes`. Returns false if none of them is up. */
  invokeNext(random: SeededRandom, askOptions: Asking, nodes = this.options.nodes): boolean {
    const hosts = this.#hostsAmong(nodes);
    if (hosts.length === 0) return false;
    const id = `call-${this.operations.length}:0`;
    this.#invoke(id, this.options.workload.next(random, id), random.pick(hosts), askOptions, () => {});
    return true;
  }

  #hostsAmong(nodes: readonly string[]): readonly Host[] {
    const { acceptsRequests = () => true } = this.options;
    return nodes.map((id) => this.world.host(id)).filter(({ id, up }) => up && acceptsRequests(id));
  }

  #scheduleNext(client: string, random: SeededRandom, number: number, wait: Delay): void {
    this.world.scheduler.schedule(() => {
      if (!this.#running) return;
      const { think = between(0, 20), workload, nodes } = this.options;
      const hosts = this.#hostsAmong(nodes).filter(({ paused }) => !paused);
      if (hosts.length === 0) {
        this.#scheduleNext(client, random, number, BACKOFF_MS);
        return;
      }
      const id = `${client}:${number}`;
      const invocation = workload.next(random, id);
      const host = random.pick(hosts);
      this.#invoke(id, invocation, host, {}, (done) =>
        this.#scheduleNext(client, random, number + 1, this.#timing.value.pace ?? (done ? think : BACKOFF_MS)),
      );
    }, wait(random));
  }

  #invoke(id: string, invocation: Invocation, host: Host, askOptions: Asking, onEnd: (done: boolean) => void): void {
    const { world } = this;
    const timeoutMs = (): number => askOptions.deadline ?? this.deadline;
    const index = this.operations.length;
    const client = id.slice(0, id.indexOf(':'));
    const operation: Operation = { id, client, node: host.id, ...invocation, invokedAt: world.now(), outcome: 'pending' };
    this.operations.push(operation);
    this.#pending++;
    world.trace.record('invoke', host.id, undefined, digestText(id), operation);
    world.observers.invoked(operation);
    let answer: Subscription | undefined;
    let retries = 0;
    const settle = (outcome: Partial<Operation>): void => {
      if (this.operations[index]?.outcome !== 'pending') return;
      // Use `Object.assign`, because spreading an object with fractional numbers, such as times, takes ten times as long.
      const answered: Operation = Object.assign({}, operation, { answeredAt: world.now() }, outcome);
      this.operations[index] = answered;
      this.#pending--;
      died.unsubscribe();
      world.trace.record('answer', host.id, answered.outcome, digestText(id), answered);
      world.observers.answered(answered);
      answer?.unsubscribe();
      onEnd(answered.outcome === 'done');
    };
    const { readResult, settledBy } = this.options.workload;
    /**
     * Builds the record of an operation with an unknown outcome. The operation may still take effect during `settledIn` ms, which start
     * `delayMs` from now.
     */
    const unknown = (reason: string, settledIn: number | undefined, delayMs = 0): Partial<Operation> => ({
      outcome: 'unknown',
      reason,
      ...(settledBy !== undefined ? { settledIn: delayMs, settledBy } : settledIn !== undefined && { settledIn: delayMs + settledIn }),
    });
    // If the node dies, the client gets no response, so the outcome is unknown. Assume that the command may take effect until its deadline,
    // plus the time limit that other clients last received with an unknown outcome.
    let deadline = timeoutMs();
    const died = host.ended$.subscribe(() => settle(unknown('the node died', this.#settledIn, deadline)));
    const await$ = (answer$: Observable<unknown>): void => {
      answer = answer$.subscribe({
        next: (response) => settle({ outcome: 'done', result: readResult === undefined ? response : readResult(response) }),
        complete: () => settle(unknown('no answer', undefined, deadline)),
        error: (error) => {
          if (error instanceof UnknownOutcomeError && host.up && retries < (askOptions.retries ?? this.#retryLimit(id))) {
            retries++;
            deadline = timeoutMs();
            const retry$ = defer(() => error.retry$({ deadline }));
            await$(askOptions.pause === undefined ? retry$ : timer(askOptions.pause, world.scheduler).pipe(switchMap(() => retry$)));
            return;
          }
          // A stopped node refuses a first attempt, but if it refuses a retry, the earlier attempt may have taken effect.
          const refused = error instanceof RefusedError || (error instanceof StoppedError && retries === 0);
          const { settledIn } = error as Partial<UnknownOutcomeError>;
          if (settledIn !== undefined) this.#settledIn = settledIn;
          const { message } = errorFrom(error);
          const { code } = error as Partial<SynodError>;
          settle({
            ...(refused ? { outcome: 'refused', reason: message } : unknown(message, settledIn)),
            ...(code !== undefined && { code }),
          });
        },
      });
    };
    await$(this.options.workload.ask(this.options.of(host), invocation, deadline));
  }

  /** Returns how many times the operation `id` retries an unknown outcome. */
  #retryLimit(id: string): number {
    return this.#random.split(`retries ${id}`).below(MAX_RETRIES + 1);
  }
}
