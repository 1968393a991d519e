import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import type { AddressProbeResult, DirectoryOutput } from '../messages/directory.js';

/** Interval in ms between probes of the seed addresses. */
const SEED_PROBE_INTERVAL_MS = 2_000;

/**
 * Seed addresses, from the `join` option. A node that has data uses them only when members do not answer at their stored addresses, for
 * example after the cluster was restarted on another transport.
 */
export class SeedAddresses {
  /** The node that last answered at each address. */
  readonly #nodes = new Map<string, string>();
  readonly #warned = new Set<string>();
  #nextProbeAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<DirectoryOutput>,
    private readonly addresses: readonly string[],
  ) {}

  /** Probes every address that is not known to lead to a responsive node. Returns the time of the next probe. */
  probe(isResponsive: (node: string) => boolean): number {
    const unresolved = this.addresses.filter((at) => {
      const node = this.#nodes.get(at);
      return node === undefined || !(node === this.context.self.node || isResponsive(node));
    });
    if (unresolved.length === 0) return Number.POSITIVE_INFINITY;
    const now = this.context.now();
    if (now >= this.#nextProbeAt) {
      this.#nextProbeAt = now + SEED_PROBE_INTERVAL_MS;
      for (const at of unresolved) this.effects.send(this.context.address('node'), { kind: 'probe', at });
    }
    return this.#nextProbeAt;
  }

  /** Records the result of a probe. `isIsolated` is true if no other member answers, in which case a failure is logged as a warning. */
  onProbeResult(result: AddressProbeResult, isIsolated: boolean): void {
    const { at } = result;
    if (!this.addresses.includes(at)) return;
    if ('node' in result) this.#nodes.set(at, result.node);
    else if (isIsolated && !this.#warned.has(at)) {
      this.#warned.add(at);
      this.context.logger.warn(
        `no member answers at its last known address or at the "join" address ${at} (${result.failure}). This node keeps trying; if the members have moved, set "join" to the new address of one of them`,
      );
    }
  }
}
