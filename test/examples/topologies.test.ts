import { counts, grid, majority, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { DEPLOYMENTS, type Deployment, LEADER } from '../../examples/topologies/src/deployments.js';
import { toleranceOf } from '../../examples/topologies/src/tolerance.js';

const nodesOf = ({ roles }: Deployment) => topology(roles).playing('acceptor');

describe('a deployment', () => {
  test.each(Object.entries(DEPLOYMENTS))('%s survives the failures that it claims to tolerate', (_, deployment) => {
    const placed = topology(deployment.roles);
    const leaders = deployment.loses.includes(LEADER) ? placed.playing('leader') : [''];
    for (const leader of leaders) {
      const lost = deployment.loses.map((node) => (node === LEADER ? leader : node));
      const left = (role: string) => placed.playing(role).filter((node) => !lost.includes(node));
      const acceptors = new Set(left('acceptor'));
      const { isPhase1, isPhase2 } = deployment.quorums(nodesOf(deployment));
      expect([isPhase2(acceptors), left('leader').length > 0, left('learner').length > 0]).toEqual([true, true, true]);
      // If a lost node has the leader role, an election must still be possible.
      if (lost.some((node) => placed.plays(node, 'leader'))) expect([lost, isPhase1(acceptors)]).toEqual([lost, true]);
    }
  });
});

describe('how many acceptors may crash', () => {
  const five = ['a', 'b', 'c', 'd', 'e'];

  test('is the largest number for which any set of that size may crash', () => {
    expect(toleranceOf(five, majority)).toEqual({ withElections: 2, underTheLeader: 2 });
    expect(toleranceOf(five, counts({ phase1: 4, phase2: 2 }))).toEqual({ withElections: 1, underTheLeader: 3 });
    expect(toleranceOf(['a'], majority)).toEqual({ withElections: 0, underTheLeader: 0 });
  });

  test('is the worst case, not the best case', () => {
    const rows = grid([
      ['a', 'b', 'c'],
      ['d', 'e', 'f'],
    ]);
    // If two acceptors of different rows crash, no row is complete.
    expect(toleranceOf([...five, 'f'], rows)).toEqual({ withElections: 1, underTheLeader: 1 });
  });
});
