import type { RecoveredRole } from '../actor/actor.js';
import type { Address } from '../actor/address.js';
import type { TraceEvent } from '../actor/effect.js';
import type { Envelope } from '../actor/envelope.js';
import type { Applied, Crash, LogLevel, Observer, Operation, Restored, Sample } from '../consensus/simulation-observer-types.js';
import { getOrCreate } from './get-or-create.js';

type ObserversWith<Method extends keyof Observer> = readonly Required<Pick<Observer, Method>>[];

/** Dispatches simulation events to all observers. Each is called only for the events and messages that it subscribes to. */
export class ObserverDispatcher implements Required<Omit<Observer, 'traces' | 'messageKinds'>> {
  readonly #applied: ObserversWith<'applied'>;
  readonly #sampled: ObserversWith<'sampled'>;
  /** The subscribed observers, by trace event name. */
  readonly #traced = new Map<string, ObserversWith<'traced'>>();
  /** The subscribed observers, by message kind. */
  readonly #received = new Map<string, ObserversWith<'received'>>();

  constructor(private readonly observers: readonly Observer[]) {
    this.#applied = withMethod(observers, 'applied');
    this.#sampled = withMethod(observers, 'sampled');
  }

  /** True if any observer subscribes to the periodic samples of the nodes' status. */
  get samples(): boolean {
    return this.#sampled.length > 0;
  }

  booted(node: string, incarnation: number): void {
    for (const observer of this.observers) observer.booted?.(node, incarnation);
  }

  crashed(node: string, how: Crash): void {
    for (const observer of this.observers) observer.crashed?.(node, how);
  }

  wiped(node: string): void {
    for (const observer of this.observers) observer.wiped?.(node);
  }

  applied(event: Applied): void {
    for (const observer of this.#applied) observer.applied(event);
  }

  restored(event: Restored): void {
    for (const observer of this.observers) observer.restored?.(event);
  }

  traced(node: string, event: TraceEvent): void {
    const name = event.event;
    const interested = getOrCreate(this.#traced, name, () => withMethod(subscribedTo(this.observers, 'traces', name), 'traced'));
    for (const observer of interested) observer.traced(node, event);
  }

  recovered(actor: Address, recovered: RecoveredRole, generation?: string): void {
    for (const observer of this.observers) observer.recovered?.(actor, recovered, generation);
  }

  received(envelope: Envelope): void {
    const { kind } = envelope.message;
    const interested = getOrCreate(this.#received, kind, () => withMethod(subscribedTo(this.observers, 'messageKinds', kind), 'received'));
    for (const observer of interested) observer.received(envelope);
  }

  logged(node: string, level: LogLevel, message: string, details?: object): void {
    for (const observer of this.observers) observer.logged?.(node, level, message, details);
  }

  invoked(operation: Operation): void {
    for (const observer of this.observers) observer.invoked?.(operation);
  }

  answered(operation: Operation): void {
    for (const observer of this.observers) observer.answered?.(operation);
  }

  sampled(node: string, sample: Sample): void {
    for (const observer of this.#sampled) observer.sampled(node, sample);
  }

  converged(withoutReplica?: readonly string[]): void {
    for (const observer of this.observers) observer.converged?.(withoutReplica);
  }

  dangers(): readonly string[] {
    return this.observers.flatMap((observer) => observer.dangers?.() ?? []);
  }

  holdAll(nodes: readonly string[]): boolean | undefined {
    return this.observers.map((observer) => observer.holdAll?.(nodes)).find((answer) => answer !== undefined);
  }
}

const withMethod = <Method extends keyof Observer>(observers: readonly Observer[], method: Method): ObserversWith<Method> =>
  observers.filter((observer) => observer[method] !== undefined) as unknown as ObserversWith<Method>;

const subscribedTo = (observers: readonly Observer[], list: 'traces' | 'messageKinds', name: string): readonly Observer[] =>
  observers.filter((observer) => observer[list]?.includes(name) ?? true);
