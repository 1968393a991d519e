import type { TraceEvent } from '../actor/effect.js';
import type { Envelope } from '../actor/envelope.js';
import type { Applied, Observer } from '../consensus/simulation-observer-types.js';

type Callbacks = Required<Omit<Observer, 'traces' | 'messageKinds'>>;
type ObserversWith<Method extends keyof Observer> = readonly Required<Pick<Observer, Method>>[];

/** Dispatches simulation events to all observers. Each is called only for the events and messages that it subscribes to. */
export class ObserverDispatcher implements Callbacks {
  readonly booted = this.#toAll('booted');
  readonly crashed = this.#toAll('crashed');
  readonly wiped = this.#toAll('wiped');
  readonly restored = this.#toAll('restored');
  readonly recovered = this.#toAll('recovered');
  readonly logged = this.#toAll('logged');
  readonly invoked = this.#toAll('invoked');
  readonly answered = this.#toAll('answered');
  readonly sampled = this.#toAll('sampled');
  readonly converged = this.#toAll('converged');
  readonly #applied: ObserversWith<'applied'>;
  /** The subscribed observers, by trace event name. */
  readonly #traced = new Map<string, ObserversWith<'traced'>>();
  /** The subscribed observers, by message kind. */
  readonly #received = new Map<string, ObserversWith<'received'>>();

  constructor(private readonly observers: readonly Observer[]) {
    this.#applied = withMethod(observers, 'applied');
  }

  /** True if any observer subscribes to the periodic samples of the nodes' status. */
  get samples(): boolean {
    return withMethod(this.observers, 'sampled').length > 0;
  }

  applied(event: Applied): void {
    for (const observer of this.#applied) observer.applied(event);
  }

  traced(node: string, event: TraceEvent): void {
    const name = event.event;
    const interested = this.#traced.getOrInsertComputed(name, () => withMethod(subscribedTo(this.observers, 'traces', name), 'traced'));
    for (const observer of interested) observer.traced(node, event);
  }

  received(envelope: Envelope): void {
    const { kind } = envelope.message;
    const interested = this.#received.getOrInsertComputed(kind, () =>
      withMethod(subscribedTo(this.observers, 'messageKinds', kind), 'received'),
    );
    for (const observer of interested) observer.received(envelope);
  }

  dangers(): readonly string[] {
    return this.observers.flatMap((observer) => observer.dangers?.() ?? []);
  }

  holdAll(nodes: readonly string[]): boolean | undefined {
    return this.observers.map((observer) => observer.holdAll?.(nodes)).find((answer) => answer !== undefined);
  }

  /** Returns a function that calls `method` on every observer that has it. */
  #toAll<Method extends keyof Callbacks>(method: Method): (...args: Parameters<Callbacks[Method]>) => void {
    return (...args) => {
      for (const observer of this.observers) (observer[method] as ((...given: typeof args) => void) | undefined)?.(...args);
    };
  }
}

const withMethod = <Method extends keyof Observer>(observers: readonly Observer[], method: Method): ObserversWith<Method> =>
  observers.filter((observer) => observer[method] !== undefined) as unknown as ObserversWith<Method>;

const subscribedTo = (observers: readonly Observer[], list: 'traces' | 'messageKinds', name: string): readonly Observer[] =>
  observers.filter((observer) => observer[list]?.includes(name) ?? true);
