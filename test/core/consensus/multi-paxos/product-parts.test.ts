import { coordination } from '@synod/coordination';
import { initialMembers, type Part } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

test('the factory of a product can be the callback of map', () => {
  const options = [{ name: 'eu' }, { name: 'us' }];
  const withActors = options.map((each) => ({ ...each, actors: { Cart: class extends DurableActor {} } }));
  expect(() => [options.map(sqliteDatabase), options.map(coordination), withActors.map(durableActors)]).not.toThrow();
});

test('a part in place of the options causes a warning, and stays ignored', async () => {
  const start = async (part: Part) => {
    const cluster = new VirtualCluster({ parts: [part] }).autoAdvance();
    const node = await cluster.startAsync('a');
    const members = node.members.list().map((member) => member.node);
    const warnings = cluster.log.filter((line) => line.includes('in place of the options'));
    cluster.crash('a');
    return { members, warnings };
  };
  const others = initialMembers(['b', 'c']);
  expect(await start(coordination(others as never))).toEqual({
    members: ['a', 'b', 'c'],
    warnings: [expect.stringContaining('({}, part)')],
  });
  expect(await start(coordination({}, others))).toEqual({ members: ['b', 'c'], warnings: [] });
});
