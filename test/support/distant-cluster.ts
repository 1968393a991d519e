import { always, calm } from '@synod/core/simulation';
import { VirtualCluster, type VirtualClusterOptions } from './virtual-cluster.js';

const DELAY_MS = 30;

/** A cluster in which every message takes the same time, and nothing else takes any, so that tests can count message delays. */
export class DistantCluster extends VirtualCluster {
  constructor(options: VirtualClusterOptions) {
    super({ ...options, network: { ...calm, delay: always(DELAY_MS) } });
  }

  /** Returns the duration of a call in message delays, to one decimal place. A round trip is 2, and a wait for `commitDelay` adds 0.2. */
  async delaysOf(call: () => Promise<unknown>): Promise<number> {
    const start = this.scheduler.now();
    await this.settle(call());
    return Math.round((10 * (this.scheduler.now() - start)) / DELAY_MS) / 10;
  }

  /** Returns the delays of a call after a short pause and after ten idle seconds, at the leader, a follower and any other given nodes. */
  async busyAndIdleDelaysOf(call: (id: string) => Promise<unknown>, ...others: readonly string[]): Promise<Record<string, number[]>> {
    const delays: Record<string, number[]> = {};
    const callers = [['leader', this.leader()], ['follower', this.follower()], ...others.map((id) => [id, id] as const)] as const;
    for (const [name, id] of callers) {
      await this.settle(call(id));
      delays[name] = [await this.run(500).delaysOf(() => call(id)), await this.run(10_000).delaysOf(() => call(id))];
    }
    return delays;
  }
}
