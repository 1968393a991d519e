import type { Act, Scene } from '../history/scene.js';
import { linksAt, way } from '../page/links.js';

/** ms at which clients ask: by then the nodes know each other. */
export const ASKS = 500;
/** ms before that, in which what was broken in the round before breaks again. */
const BREAKS = 480;
/** ms between two clients who ask at once. */
const BETWEEN = 4;

const NODES = ['a', 'b', 'c'] as const;
const WISHES = ['tea', 'coffee', 'milk', 'mint', 'water', 'juice'] as const;

/** What people have broken, which lasts. */
export interface Broken {
  readonly down: readonly string[];
  /** Directions, as pairs. */
  readonly cut: readonly (readonly [from: string, to: string])[];
}

/** What is broken at a moment. */
export const brokenAt = (scene: Scene, time: number): Broken => {
  const links = linksAt(scene, time);
  const lastOf = (node: string): string | undefined =>
    scene.acts.findLast((act) => act.at <= time && (act.do === 'kill' || act.do === 'start') && act.node === node)?.do;
  return {
    down: NODES.filter((node) => lastOf(node) === 'kill'),
    cut: NODES.flatMap((from) => NODES.filter((to) => links.get(way(from, to))?.isCut).map((to) => [from, to] as const)),
  };
};

/** Most machines have power, but all that were asked have lost it since, and forgotten their clients: nothing would happen any more. */
export const isForgotten = (scene: Scene, time: number): boolean =>
  brokenAt(scene, time).down.length < NODES.length / 2 &&
  scene.acts.every(
    (ask, i) => ask.do !== 'propose' || scene.acts.slice(i).some((act) => act.do === 'kill' && act.node === ask.node && act.at <= time),
  );

/** Two clients ask two of the machines that are there for different things at the same time; who and for what, the number of the round says. */
export const roundOf = (round: number, { down, cut }: Broken, without: string | undefined): Scene => {
  const there = NODES.filter((node) => !down.includes(node));
  const asked = there.length > 0 ? [there[round % there.length], there[(round + 1) % there.length]] : [];
  const wishes = [WISHES[(2 * round) % WISHES.length], WISHES[(2 * round + 1) % WISHES.length]] as [string, string];
  const acts: readonly Act[] = [
    ...down.map((node) => ({ at: BREAKS, do: 'kill', node }) as const),
    ...cut.map(([from, to]) => ({ at: BREAKS, do: 'cut', from, to }) as const),
    ...[...new Set(asked)].map(
      (node, i) => ({ at: ASKS + i * BETWEEN, do: 'propose', node: node as string, text: wishes[i] as string }) as const,
    ),
  ];
  return { protocol: 'synod', nodes: NODES.length, seed: 1 + round, ...(without && { without }), acts };
};
