import type { NodeEvent } from '@synod/core';

/** Time in ms for which a peer may be disconnected before an alarm is raised. A restart takes less. */
const MAX_DISCONNECTED_MS = 15_000;

/** Detects incidents that are worth saving a trace for, and calls `raise` once for each, with a description. */
export class Alarms {
  /** The groups that are currently unavailable. */
  readonly #unserved = new Set<unknown>();
  readonly #away = new Map<unknown, NodeJS.Timeout>();

  constructor(private readonly raise: (why: string) => void) {}

  hear({ event, group, status, node, reason, seconds }: NodeEvent): void {
    if (event === 'unavailable' && !this.#unserved.has(group)) {
      this.#unserved.add(group);
      this.raise(`group ${group} has been unavailable for ${seconds} s: ${reason}`);
    } else if (event === 'available') this.#unserved.delete(group);
    else if (event === 'replicas differ') this.raise(String(reason));
    else if (event === 'transport' && status === 'disconnected') this.#leaves(node);
    else if (event === 'transport' && status === 'connected') this.#comes(node);
  }

  end(): void {
    for (const node of this.#away.keys()) this.#comes(node);
  }

  #leaves(node: unknown): void {
    if (this.#away.has(node)) return;
    const missed = setTimeout(
      () => this.raise(`node ${node} has been disconnected for ${MAX_DISCONNECTED_MS / 1000} s`),
      MAX_DISCONNECTED_MS,
    );
    this.#away.set(node, missed.unref());
  }

  #comes(node: unknown): void {
    clearTimeout(this.#away.get(node));
    this.#away.delete(node);
  }
}
