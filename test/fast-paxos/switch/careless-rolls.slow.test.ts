import { majority } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { calm, SeededRandom } from '@synod/core/simulation';
import { twoThirds } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { type Followed, follow } from '../../support/follow.js';
import { seeds } from '../../support/tier.js';
import { CLASSIC, FAST, home, RollingCluster, switching } from './rolling-cluster.js';

const NODES = [...'abcde'];
const PROGRAMS = [FAST, switching(home('ab')), switching(home('cde')), switching(twoThirds), switching(majority)];
const network = { ...calm, delay: between(2, 12), loss: 5, duplication: 5, reordering: 20 };
const disk = { read: between(0, 0.1), write: between(0, 0.1), sync: between(0.5, 4), name: between(0, 0.1) };

test.each(seeds(1, 40))(
  'rolls without waiting, with power cuts and partitions, keep every acknowledged write in place (seed %i)',
  (seed) => {
    const random = new SeededRandom(seed);
    const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
    const cluster = new RollingCluster('abcde', CLASSIC, { seed, network, disk });
    const calls = new Map<string, Followed<number>>();
    const load = (rounds: number): void => {
      for (let round = 0; round < rounds; round++, cluster.run(40 + random.below(120)))
        for (const node of cluster.running.filter(() => random.below(4) === 0)) {
          const id = `${calls.size} at ${node}`;
          calls.set(id, follow(cluster.append$(node, id)));
        }
    };
    for (let roll = 0; roll < 5; roll++) {
      const program = pick(PROGRAMS);
      for (const node of NODES) {
        cluster.deploy(node, program);
        load(random.below(3));
      }
      load(10 + random.below(20));
      const minority = [pick(NODES), pick(NODES)];
      const others = NODES.filter((node) => !minority.includes(node));
      if (random.below(2) === 0) cluster.network.partition(minority, others);
      for (const node of NODES.filter(() => random.below(3) === 0)) {
        cluster.deploy(node, CLASSIC);
        load(random.below(6));
      }
      cluster.network.heal();
      load(random.below(15));
    }
    for (const node of NODES) cluster.deploy(node, switching(majority));
    cluster.untilActive('majority');
    for (const node of NODES) cluster.deploy(node, CLASSIC).untilReady(node);

    const ids = cluster.read('a');
    const acknowledged = [...calls].filter(([, { completed }]) => completed);
    expect(acknowledged.map(([, { value = -1 }]) => ids[value])).toEqual(acknowledged.map(([id]) => id));
    expect(new Set(ids).size).toBe(ids.length);
    expect(acknowledged.length).toBeGreaterThan(10);
    expect(cluster.status().membersVersion).toBeGreaterThan(1);
    for (const node of NODES) expect(cluster.status(node).holdsFastVotes).not.toBe(true);
  },
);
