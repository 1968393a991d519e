import type { EventView } from '@synod/core/internal/text';

/** Time in ms for which a peer may be disconnected before an alarm is raised. A restart takes less. */
const MAX_DISCONNECTED_MS = 15_000;

/** Detects incidents that are worth saving a trace for, and calls `raise` once for each, with a description. */
export class IncidentDetector {
  /** The consensus groups that the node currently reports as unavailable (unable to decide anything). */
  readonly #unavailableGroups = new Set<unknown>();
  readonly #disconnectTimers = new Map<unknown, NodeJS.Timeout>();

  constructor(private readonly raise: (why: string) => void) {}

  onEvent({ event, group, status, node, reason, seconds }: EventView): void {
    if (event === 'unavailable' && !this.#unavailableGroups.has(group)) {
      this.#unavailableGroups.add(group);
      this.raise(`group ${group} has been unavailable for at least ${seconds} s: ${reason}`);
    } else if (event === 'available') this.#unavailableGroups.delete(group);
    else if (event === 'replicas differ') this.raise(String(reason));
    else if (event === 'transport' && status === 'disconnected') this.#onDisconnected(node);
    else if (event === 'transport' && status === 'connected') this.#clearTimer(node);
  }

  stop(): void {
    for (const node of this.#disconnectTimers.keys()) this.#clearTimer(node);
  }

  #onDisconnected(node: unknown): void {
    if (this.#disconnectTimers.has(node)) return;
    const timer = setTimeout(
      () => this.raise(`node ${node} has been disconnected for ${MAX_DISCONNECTED_MS / 1000} s`),
      MAX_DISCONNECTED_MS,
    );
    this.#disconnectTimers.set(node, timer.unref());
  }

  #clearTimer(node: unknown): void {
    clearTimeout(this.#disconnectTimers.get(node));
    this.#disconnectTimers.delete(node);
  }
}
