import type { World } from '@synod/core/simulation';
import { ALL, type NarrowLink, type Step } from './step.js';

type Hear = Extract<Step, { do: 'hear' }>;

/** Who hears whom in a walk, and how late. */
export class Hearing {
  #now: Hear;
  /** All links take the same time again. */
  #near = (): void => {};

  constructor(private readonly world: World) {
    this.#now = { do: 'hear', among: [[...this.nodes]], but: [] };
  }

  get nodes(): readonly string[] {
    return [...this.world.hosts.keys()];
  }

  /** From now on. */
  hear(now: Hear): void {
    this.#now = now;
    this.link();
  }

  /** Everything is healed in the world. */
  all(): void {
    this.#now = { do: 'hear', among: [[...this.nodes]], but: [] };
  }

  /** Whoever is new hears those whom `asked` hears. */
  comes(newcomer: string, asked: string): void {
    this.hear({ ...this.#now, among: this.#now.among.map((group) => (group.includes(asked) ? [...group, newcomer] : group)) });
  }

  /** `silent`: nobody hears anybody until the next call. */
  link(silent = false): void {
    const { network } = this.world;
    const { among, but } = this.#now;
    for (const from of this.nodes)
      for (const to of this.nodes) {
        if (from === to) continue;
        const hears = !silent && among.some((group) => group.includes(from) && group.includes(to));
        network.narrow([from, to], hears ? Number.POSITIVE_INFINITY : 0, 'lost');
      }
    if (!silent) for (const link of but) this.narrow(link);
  }

  narrow({ from, to, frames, beyond, kind, role }: NarrowLink): void {
    const are = (name: string): readonly string[] => (name === ALL ? this.nodes : [name]);
    for (const speaker of are(from))
      for (const hearer of are(to)) if (speaker !== hearer) this.world.network.narrow([speaker, hearer], frames, beyond, { kind, role });
  }

  far({ nodes, ms }: Extract<Step, { do: 'far' }>): void {
    const { network } = this.world;
    this.#near();
    const ends = nodes.map((to, i) => {
      const links = this.nodes.filter((from) => from !== to).map((from) => [from, to] as const);
      return network.worsen(links, (than) => ({ ...than, delay: (random) => than.delay(random) + (i + 1) * ms }));
    });
    this.#near = () => {
      for (const end of ends) end();
    };
  }
}
