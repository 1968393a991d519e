import { defer, type Observable, type Subscription, switchMap, timer } from 'rxjs';
import type { Operation } from '../consensus/invariants/observer.js';
import { digestText } from '../encoding/digest.js';
import { errorFrom, RefusedError, StoppedError, type SynodError } from '../errors.js';
import { UnknownOutcomeError } from '../replication/client.js';
import { between, type Delay } from './delay.js';
import type { Host } from './host.js';
import { Layers } from './layers.js';
import type { Invocation } from './linearizability/history.js';
import type { Observers } from './observers.js';
import type { SeededRandom } from './seeded-random.js';
import type { Trace } from './trace.js';
import type { VirtualScheduler } from './virtual-scheduler.js';
import type { Workload } from './workload.js';

/** The part of the world that clients use. */
interface Surroundings {
  readonly clients: Clients[];
  readonly random: SeededRandom;
  readonly scheduler: VirtualScheduler;
  readonly trace: Trace;
  readonly observers: Observers;
  now(): number;
  host(id: string): Host;
}

/** What simulated clients do, and how many there are. */
export interface ClientsOptions<Client> {
  readonly workload: Workload<Client>;
  /** How many there are; each asks for one thing at a time. */
  readonly clients: number;
  /** The machines whose nodes they use. */
  readonly nodes: readonly string[];
  /** Which of these nodes accept requests; by default all. */
  readonly acceptsRequests?: (node: string) => boolean;
  /** The client object of the node on `host`. */
  readonly of: (host: Host) => Client;
  /** How long an operation may take, ms; by default 2,000. */
  readonly deadline?: number;
  /** The pause of a client between an answer and its next operation; by default 0 to 20 ms. */
  readonly think?: Delay;
}

/** How a single operation is asked for. */
export interface Asking {
  /** ms; by default as all clients. */
  readonly deadline?: number;
  /** How often it is asked again for an outcome that is unknown; by default drawn. */
  readonly retries?: number;
  /** How long it waits before it asks again, ms; by default not at all. */
  readonly pause?: number;
}

interface Patience {
  /** ms. */
  readonly deadline: number;
  /** Between an answer and the next operation, whatever the answer. */
  readonly pace: Delay | undefined;
}

/** The most times that a client asks again for an unknown outcome, under the same number. Many clients never do. */
const MAX_RETRIES = 2;

/** The pause of a client that was refused or found no node, ms. Without it, it could ask for ever while time stands still. */
const BACK_OFF = between(5, 50);

/**
 * Clients that each do one operation at a time, and record its outcome. If its node dies, a client does not know whether the operation
 * happened, and goes on with the next at another node.
 */
export class Clients<Client = unknown> {
  readonly operations: Operation[] = [];
  readonly #random: SeededRandom;
  readonly #patience: Layers<Patience>;
  #now: Patience;
  #running = true;
  #pending = 0;
  /** ms after which an unknown outcome is settled, as a client was told last. */
  #settledIn: number | undefined;

  constructor(
    private readonly world: Surroundings,
    private readonly options: ClientsOptions<Client>,
  ) {
    this.#now = { deadline: options.deadline ?? 2000, pace: undefined };
    this.#patience = new Layers(this.#now, (patience) => {
      this.#now = patience;
    });
    world.clients.push(this as Clients);
    this.#random = world.random.split('clients');
    for (let i = 0; i < options.clients; i++) {
      const client = `client-${i}`;
      this.#next(client, this.#random.split(client), 0, between(0, 10));
    }
  }

  /** How long an operation that begins now may take, ms. */
  get deadline(): number {
    return this.#now.deadline;
  }

  /**
   * Makes all clients give up after `deadline` ms and, if `pace` is given, do the next operation after that pause, until the returned
   * function is called.
   */
  hurry(deadline: number, pace?: Delay): () => void {
    return this.#patience.add((below) => ({ deadline: Math.min(below.deadline, deadline), pace: pace ?? below.pace }));
  }

  /** Operations without an answer yet. */
  get pending(): number {
    return this.#pending;
  }

  /** No client begins anything new. */
  stop(): void {
    this.#running = false;
  }

  /** How many operations ended in each way. */
  count(outcome: Operation['outcome']): number {
    return this.operations.reduce((sum, operation) => sum + Number(operation.outcome === outcome), 0);
  }

  /** Does one operation at the node of `id` now, as a client of its own; by default the workload's probe. Returns the operation's id. */
  ask(id: string, invocation?: Invocation, asking: Asking = {}): string {
    const operation = `probe-${this.operations.length}:0`;
    this.#ask(operation, invocation ?? this.options.workload.probe(operation), this.world.host(id), asking, () => {});
    return operation;
  }

  #next(client: string, random: SeededRandom, number: number, wait: Delay): void {
    this.world.scheduler.schedule(() => {
      if (!this.#running) return;
      const { think = between(0, 20), workload, nodes, acceptsRequests = () => true } = this.options;
      const hosts = nodes.map((id) => this.world.host(id)).filter(({ id, up, paused }) => up && !paused && acceptsRequests(id));
      if (hosts.length === 0) {
        this.#next(client, random, number, BACK_OFF);
        return;
      }
      const id = `${client}:${number}`;
      const invocation = workload.next(random, id);
      const host = random.pick(hosts);
      this.#ask(id, invocation, host, {}, (done) => this.#next(client, random, number + 1, this.#now.pace ?? (done ? think : BACK_OFF)));
    }, wait(random));
  }

  #ask(id: string, invocation: Invocation, host: Host, asking: Asking, ended: (done: boolean) => void): void {
    const { world } = this;
    const patience = (): number => asking.deadline ?? this.deadline;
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
      // A spread of what holds times, which are fractions, takes ten times as long.
      const answered: Operation = Object.assign({}, operation, { answeredAt: world.now() }, outcome);
      this.operations[index] = answered;
      this.#pending--;
      died.unsubscribe();
      world.trace.record('answer', host.id, answered.outcome, digestText(id), answered);
      world.observers.answered(answered);
      answer?.unsubscribe();
      ended(answered.outcome === 'done');
    };
    const { readResult, settledBy } = this.options.workload;
    /** What is known of an operation that may have happened. `since`: ms until that counts. */
    const unknown = (reason: string, settledIn: number | undefined, since = 0): Partial<Operation> => ({
      outcome: 'unknown',
      reason,
      ...(settledBy !== undefined ? { settledIn: since, settledBy } : settledIn !== undefined && { settledIn: since + settledIn }),
    });
    // Nobody tells this client anything more. What others were told is true of its command too, from its deadline on.
    let deadline = patience();
    const died = host.ended$.subscribe(() => settle(unknown('the node died', this.#settledIn, deadline)));
    const await$ = (answer$: Observable<unknown>): void => {
      answer = answer$.subscribe({
        next: (told) => settle({ outcome: 'done', result: readResult === undefined ? told : readResult(told) }),
        complete: () => settle(unknown('no answer', undefined, deadline)),
        error: (error) => {
          if (error instanceof UnknownOutcomeError && host.up && retries < (asking.retries ?? this.#retries(id))) {
            retries++;
            deadline = patience();
            const again$ = defer(() => error.retry$({ deadline }));
            await$(asking.pause === undefined ? again$ : timer(asking.pause, world.scheduler).pipe(switchMap(() => again$)));
            return;
          }
          // A stopped node takes no question; what was asked before it may have happened.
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

  /** How often whoever asked under `id` asks again for an outcome that is unknown. */
  #retries(id: string): number {
    return this.#random.split(`retries ${id}`).below(MAX_RETRIES + 1);
  }
}
