import type { World } from '@synod/core/simulation';
import { ALL, type NarrowLink, type Step } from './step.js';

type ConnectivityStep = Extract<Step, { do: 'connect' }>;

/** The connectivity and the link delays in a walk. */
export class Connectivity {
  #now: ConnectivityStep;
  /** Resets the extra delays of all links. */
  #resetDelays = (): void => {};

  constructor(private readonly world: World) {
    this.#now = { do: 'connect', among: [[...this.nodes]], but: [] };
  }

  get nodes(): readonly string[] {
    return [...this.world.hosts.keys()];
  }

  /** Replaces the connectivity. */
  replace(now: ConnectivityStep): void {
    this.#now = now;
    this.link();
  }

  /** Connects all nodes. */
  connectAll(): void {
    this.#now = { do: 'connect', among: [[...this.nodes]], but: [] };
  }

  /** Gives new nodes the same connectivity as `asked`. */
  addNodes(newcomer: string, asked: string): void {
    this.replace({ ...this.#now, among: this.#now.among.map((group) => (group.includes(asked) ? [...group, newcomer] : group)) });
  }

  /** Applies the connectivity. If `silent` is true, all links are down until the next call. */
  link(silent = false): void {
    const { network } = this.world;
    const { among, but } = this.#now;
    for (const from of this.nodes)
      for (const to of this.nodes) {
        if (from === to) continue;
        const isConnected = !silent && among.some((group) => group.includes(from) && group.includes(to));
        network.limitFrames([from, to], isConnected ? Number.POSITIVE_INFINITY : 0, 'lost');
      }
    if (!silent) for (const link of but) this.narrow(link);
  }

  narrow({ from, to, frames, beyond, kind, role }: NarrowLink): void {
    const are = (name: string): readonly string[] => (name === ALL ? this.nodes : [name]);
    for (const sender of are(from))
      for (const receiver of are(to))
        if (sender !== receiver) this.world.network.limitFrames([sender, receiver], frames, beyond, { kind, role });
  }

  setDistance({ nodes, ms }: Extract<Step, { do: 'delay' }>): void {
    const { network } = this.world;
    this.#resetDelays();
    const ends = nodes.map((to, i) => {
      const links = this.nodes.filter((from) => from !== to).map((from) => [from, to] as const);
      return network.degradeLinks(links, (than) => ({ ...than, delay: (random) => than.delay(random) + (i + 1) * ms }));
    });
    this.#resetDelays = () => {
      for (const end of ends) end();
    };
  }
}
