import { between, type Delay } from '../delay-distributions.js';
import type { NetworkConditions } from '../network-link-types.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Direction } from '../simulated-network.js';
import type { World } from '../world.js';
import { combineCleanups, type Fault, repeatedly } from './fault.js';
import { linksOf } from './link-selection.js';
import { bridges, chains, constrained, quorumLosses, rings } from './partial-partitions.js';

/** The network is partitioned into two sides. */
export const partitions: Fault = {
  name: 'partition',
  kind: 'network',
  begin: (world, random) => {
    const nodes = random.shuffle(world.options.nodes);
    if (nodes.length < 2) return undefined;
    const cut = random.between(1, nodes.length - 1);
    return world.network.partition(nodes.slice(0, cut), nodes.slice(cut));
  },
};

/** Builds a fault of links. `begin` receives all links in random order. */
const linkFault = (name: string, begin: (links: readonly Direction[], world: World, random: SeededRandom) => () => void): Fault => ({
  name,
  kind: 'network',
  begin: (world, random) => {
    const links = random.shuffle(linksOf(world.options.nodes));
    return links.length === 0 ? undefined : begin(links, world, random);
  },
});

/** Some links drop all frames in one direction. */
export const oneWayCuts: Fault = linkFault('one-way cut', (links, world, random) =>
  world.network.sever(links.slice(0, random.between(1, Math.ceil(links.length / 2)))),
);

/** Some links go down and up many times a second, independently of each other. */
export const flappingLinks: Fault = linkFault('flapping link', (links, world, random) =>
  combineCleanups(
    links.slice(0, random.between(1, Math.ceil(links.length / 2))).map((link) => {
      let heal: (() => void) | undefined;
      const stop = repeatedly(world, random, between(2, 100), () => {
        heal?.();
        heal = heal === undefined ? world.network.sever([link]) : undefined;
      });
      return combineCleanups([stop, () => heal?.()]);
    }),
  ),
);

/** Builds a fault that temporarily degrades all or some links. */
const burst = (name: string, draw: (random: SeededRandom) => (base: NetworkConditions) => NetworkConditions): Fault =>
  linkFault(name, (links, world, random) =>
    world.network.degradeLinks(random.chance(500) ? links : links.slice(0, random.between(1, links.length)), draw(random)),
  );

/** Returns the probability that at least one of two independent events occurs. All values are per mille. */
const either = (one: number, other: number): number => Math.min(1000, one + other - Math.floor((one * other) / 1000));

const sum =
  (one: Delay, other: Delay): Delay =>
  (random) =>
    one(random) + other(random);

/** Up to half of all frames are lost. */
export const lossBursts: Fault = burst('loss burst', (random) => {
  const loss = random.between(20, 500);
  return (base) => ({ ...base, loss: either(base.loss, loss) });
});

/** Up to all frames are duplicated. */
export const duplicationBursts: Fault = burst('duplication burst', (random) => {
  const [duplication, late] = [random.between(50, 1000), between(1, random.between(2, 500))];
  return (base) => ({ ...base, duplication: either(base.duplication, duplication), late: sum(base.late, late) });
});

/** Up to half of all frames are reordered. */
export const reorderingBursts: Fault = burst('reordering burst', (random) => {
  const [reordering, late] = [random.between(50, 500), between(1, random.between(2, 500))];
  return (base) => ({ ...base, reordering: either(base.reordering, reordering), late: sum(base.late, late) });
});

/** Frames are delayed by up to half a second more. */
export const delayBursts: Fault = burst('delay burst', (random) => {
  const delay = between(0, random.pick([10, 50, 200, 500]));
  return (base) => ({ ...base, delay: sum(base.delay, delay) });
});

/** Old frames of any age are delivered again, regardless of later ballots and restarts. */
export const oldReplays: Fault = {
  name: 'old replay',
  kind: 'network',
  begin: (world, random) => {
    world.network.recordForReplay();
    return repeatedly(world, random, between(0, random.pick([5, 50, 200])), () => world.network.replay(random));
  },
};

/** All network faults. */
export const networkFaults: readonly Fault[] = [
  partitions,
  oneWayCuts,
  flappingLinks,
  chains,
  rings,
  bridges,
  quorumLosses,
  constrained,
  lossBursts,
  duplicationBursts,
  reorderingBursts,
  delayBursts,
  oldReplays,
];
