import { colocated, type Node } from '@synod/core';
import { always, type NetworkConditions } from '@synod/core/simulation';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { DivergenceDetector } from '../../../../packages/core/src/consensus/multi-paxos/leader/divergence-detector.js';
import { CatchUpServer } from '../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/catch-up-server.js';
import { DivergenceHandler } from '../../../../packages/core/src/consensus/multi-paxos/learner/divergence/divergence-handler.js';
import { follow } from '../../../support/follow.js';
import { seeds } from '../../../support/tier.js';
import { Deployment, IDS } from './verified-deployment.js';
import { ORIGINAL, SKIPPING } from './verified-list.js';

/** Has node `a` acknowledge three commands while the `absent` nodes are down. */
const writeWithout = (deployment: Deployment, absent: readonly string[]): void => {
  for (const id of absent) deployment.stopGracefully(id);
  for (let i = 0; i < 3; i++) deployment.submit('a');
  deployment.runUntilAcknowledged(3);
};

/** Requests a membership change, and starts `b` and `c` with a changed program. */
const changeAndDeploy = (deployment: Deployment, change: Parameters<Node['members']['change$']>[0], delayMs: number): void => {
  const changing = follow(deployment.node('a').members.change$(change));
  deployment.world.runFor(delayMs);
  deployment.deploy(SKIPPING, ['b', 'c']);
  expect(deployment.world.runUntil(() => changing.completed, 60_000)).toBe(true);
};

/** A seed at which a node catches up by snapshot after it has received the last report of a removed one. */
const LATE_COPY_SEED = 19;

describe.each([...new Set([LATE_COPY_SEED, ...seeds(4, 100)])])(
  'a new majority with a changed program undoes no acknowledged write: seed %i',
  (seed) => {
    const delayMs = (seed % 4) * 500;

    test.each([[['d', 'e']], [['a', 'd', 'e']]])('after %j, which recorded it, are removed', (remove) => {
      const deployment = new Deployment(seed, colocated([...IDS, 'd', 'e']));
      writeWithout(deployment, ['b', 'c']);
      for (const id of ['d', 'e']) deployment.world.crash(id);
      changeAndDeploy(deployment, { remove }, delayMs);
      expect(deployment.missing()).toEqual([[], [], []]);
    });

    test.each([[[]], [['a']]])('after two nodes join a single one, and %j leave', (remove) => {
      const deployment = new Deployment(seed, colocated(['a']), () => ORIGINAL, ['b', 'c']);
      writeWithout(deployment, ['b', 'c']);
      changeAndDeploy(deployment, { add: ['b', 'c'], remove, force: true }, delayMs);
      expect(deployment.missing()).toEqual([[], [], []]);
    });

    test('after a node that recorded it loses its disk', () => {
      const deployment = new Deployment(seed);
      writeWithout(deployment, ['c']);
      deployment.world.wipe('b');
      changeAndDeploy(deployment, { replace: ['b'] }, delayMs);
      expect(deployment.missing()).toEqual([[], [], []]);
    });
  },
);

describe('two overruled nodes do not outvote the only one with the acknowledged writes', () => {
  test.each([
    ['digests', 10],
    ['content hashes', 10],
    ['content hashes', 9],
  ])('with their %s in format %i', (evidence, format) => {
    onTestFinished(() => void vi.restoreAllMocks());
    const settings = evidence === 'digests' ? {} : { compareInterval: 1000, format };
    if (evidence !== 'digests') vi.spyOn(DivergenceDetector.prototype, 'onDigests').mockImplementation(() => {});
    const received = vi.spyOn(DivergenceHandler.prototype, 'onHash');
    const deployment = new Deployment(1, colocated([...IDS, 'd', 'e']), () => ORIGINAL, [], settings);
    const { world } = deployment;
    for (let i = 0; i < 2; i++) {
      writeWithout(deployment, ['b', 'c']);
      world.runFor(1000);
    }
    for (const id of ['d', 'e']) world.crash(id);
    // Stall snapshot transfers, so that both repairs overlap.
    const stalled = vi.spyOn(CatchUpServer.prototype, 'send').mockImplementation(() => {});
    // A node is overruled only while the other agrees with it. A slow link lets both get there before either learns of the other's repair.
    const slow = (link: NetworkConditions): NetworkConditions => ({ ...link, delay: always(200) });
    world.network.degradeLinks([['b', 'c']], slow);
    world.network.degradeLinks([['c', 'b']], slow);
    follow(deployment.node('a').members.change$({ remove: ['d', 'e'] }));
    deployment.deploy(SKIPPING, ['b', 'c']);
    world.runFor(8000);
    if (evidence !== 'digests') {
      // The hashes that both nodes sent before their repairs arrive late.
      const [latest] = received.mock.calls.findLast(([, node]) => node === 'a') ?? expect.unreachable();
      for (const audit of new Set(received.mock.contexts as DivergenceHandler[]))
        for (const node of ['b', 'c']) audit.onHash({ ...latest, digest: 'wrong' }, node);
    }
    expect(IDS.map((id) => deployment.node(id).status().groups.list?.health?.state)).toEqual(['serving', 'repairing', 'repairing']);
    stalled.mockRestore();
    expect(deployment.missing()).toEqual([[], [], []]);
  });
});
