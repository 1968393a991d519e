import { colocated } from '@synod/core';
import { type Fault, listWorkload, simulate } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { plainList } from '../../simulation/plain-list.js';

/** Crashes b just before the 2.5 s of fault-free load end, like a node that detects disk corruption late. */
const late: Fault = {
  name: 'a late death',
  kind: 'disk',
  begin: (world) => {
    world.scheduler.schedule(() => {
      world.crash('b');
      world.restartSoon('b');
    }, 2999.5);
    return () => {};
  },
};

test('a node that is down when the recovery check starts is probed after it restarts', () => {
  const { verdict, operations, time } = simulate({
    seed: 1,
    ...plainList(colocated(['a', 'b', 'c'])),
    workload: listWorkload(),
    faults: [late],
    plan: [{ number: 0, fault: late.name, at: 500, lasts: 1 }],
    duration: 1000,
  });
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(time).toBeLessThan(20_000);
  const answers = operations.filter(({ client, outcome }) => client.startsWith('probe-') && outcome === 'done');
  expect(answers.map(({ node }) => node).toSorted()).toEqual(['a', 'b', 'c']);
});
