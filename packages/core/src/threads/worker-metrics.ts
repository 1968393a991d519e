import type { Address } from '../actor/address.js';
import type { Meter } from '../actor/meter.js';
import type { RoleGauges } from '../status/role-gauges.js';
import type { ActorGauges, ComputedGauges, MetricSamples } from './messages.js';
import { plainAddress } from './serialize.js';

/** Buffers a worker's metrics until they are sent to the main thread. */
export class MetricsBuffer {
  #samples = new Map<string, MetricSamples & { readonly values: number[] }>();

  /** Returns the meter for a group or one of its plug-ins, or for the whole thread if `group` is undefined. */
  meterFor(group: string | undefined, plugin?: string): Meter {
    return {
      count: (name, by = 1) => {
        const values = this.#samplesFor(group, plugin, 'count', name);
        values[0] = (values[0] ?? 0) + by;
      },
      duration: (name, ms) => void this.#samplesFor(group, plugin, 'duration', name).push(ms),
      size: (name, size) => void this.#samplesFor(group, plugin, 'size', name).push(size),
      ofPlugin: (name) => this.meterFor(group, name),
    };
  }

  drain(): readonly MetricSamples[] {
    const samples = [...this.#samples.values()];
    this.#samples = new Map();
    return samples;
  }

  #samplesFor(group: string | undefined, plugin: string | undefined, kind: MetricSamples['kind'], name: string): number[] {
    const key = plugin === undefined ? `${kind} ${name} ${group ?? ''}` : `${plugin}\0${kind} ${name} ${group}`;
    const found = this.#samples.getOrInsertComputed(key, () => ({ group, plugin, kind, name, values: [] }));
    return found.values;
  }
}

/** Tracks the gauges of a worker's actors in cloneable form, so that only changes are sent. */
export class GaugeDiffer {
  readonly #lastSent = new Map<Address, ActorGauges>();

  /** Returns the gauges of the actors whose gauges have changed since the last call. */
  changed(actors: Iterable<Address>, gaugesOf: (actor: Address) => Readonly<RoleGauges>): readonly ActorGauges[] {
    const changed: ActorGauges[] = [];
    for (const actor of actors) {
      const current = cloneableGauges(actor, gaugesOf(actor));
      const before = this.#lastSent.get(actor);
      if (before !== undefined && isSame(before.gauges, current.gauges) && before.functions.join() === current.functions.join()) continue;
      this.#lastSent.set(actor, current);
      changed.push(current);
    }
    return changed;
  }
}

/**
 * Converts an actor's gauges to cloneable form. Function gauges are not called here, since they may be expensive. A function with
 * parameters is omitted, because it can be called only in this thread.
 */
const cloneableGauges = (actor: Address, all: Readonly<RoleGauges>): ActorGauges => {
  const gauges: RoleGauges = {};
  const functions: string[] = [];
  for (const [name, value] of Object.entries(all)) {
    if (typeof value !== 'function') gauges[name] = value;
    else if (value.length === 0) functions.push(name);
  }
  return { actor: plainAddress(actor), gauges, functions };
};

/** Evaluates an actor's computed gauges (those that are functions without parameters), for the main thread. */
export const computeGauges = (actor: Address, all: Readonly<RoleGauges>): ComputedGauges => {
  const results: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(all)) if (typeof value === 'function' && value.length === 0) results[name] = value();
  return { actor: plainAddress(actor), results };
};

const isSame = (a: Readonly<Record<string, unknown>>, b: Readonly<Record<string, unknown>>): boolean => {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
};
