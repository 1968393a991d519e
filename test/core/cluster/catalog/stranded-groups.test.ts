import { expect, test } from 'vitest';
import { findStrandedGroups } from '../../../../packages/core/src/cluster/catalog/stranded-groups.js';
import type { Catalog, CatalogEntry } from '../../../../packages/core/src/cluster/messages/catalog.js';

const entryOf = (name: string, members: string, version?: number): CatalogEntry => ({
  ...{ name, members: [...members], type: 'log', acceptsCalls: true, log: undefined },
  configuration: version === undefined ? undefined : { version, followers: [] },
});

interface Knowledge {
  readonly jobs?: 'unformed' | 'formed' | 'reconfigured' | 'lacking' | 'retired';
  readonly founders?: string;
  readonly registered?: string;
  readonly isOlder?: boolean;
  readonly elsewhere?: Catalog['elsewhere'];
}

/** The catalog of a node after c was replaced by d in the group `orders`. */
const catalogOf = ({ jobs = 'unformed', founders = 'abc', registered = 'ab', isOlder, elsewhere = [] }: Knowledge): Catalog => {
  const hosted = jobs === 'lacking' || jobs === 'retired' ? [] : [entryOf('jobs', founders, jobs === 'reconfigured' ? 2 : undefined)];
  const formation = {
    unformedGroups: jobs === 'unformed' ? [{ name: 'jobs', voters: [...founders], registered: [...registered] }] : [],
    retiredGroups: jobs === 'retired' ? ['jobs'] : [],
    formerMembers: ['c'],
    restrictedMembers: [],
  };
  return { groups: [entryOf('orders', 'abd', 3), ...hosted], elsewhere, formation: isOlder ? undefined : formation };
};

type Responses = Record<string, Knowledge | undefined>;

const find = (responses: Responses, leaving?: readonly string[]) => {
  const all = Object.entries<Knowledge | undefined>({ a: {}, b: {}, d: {}, ...responses });
  return findStrandedGroups(new Map(all.flatMap(([node, known]) => (known ? [[node, catalogOf(known)]] : []))), leaving).get('jobs');
};

/** The founder x is a member of no other group. */
const WITH_X: Responses = { a: { founders: 'acx' }, b: { founders: 'acx' }, d: { founders: 'acx' } };

test.each<[string, Responses]>([
  ['every member has answered', {}],
  ['an added member has neither the group nor data of it', { d: { jobs: 'lacking' } }],
  ['the removed node still runs without the group', { c: { jobs: 'lacking' } }],
])('a group is proven unformed if %s', (_, responses) => {
  expect(find(responses)).toMatchObject({ isUnformed: true, removed: ['c'], reason: expect.stringContaining("(['a', 'b', 'd'])") });
});

test.each<[string, Responses]>([
  ['no response from b', { b: undefined }],
  ['no response from d', { d: undefined }],
  ['no response from c, x', { a: { elsewhere: [{ name: 'stock', members: ['c', 'x'] }] } }],
  ['no response from x', WITH_X],
  ['an older version of Synod runs on x', { ...WITH_X, x: { founders: 'acx', isOlder: true } }],
  ['it is missing from the program of x', { ...WITH_X, x: { jobs: 'retired' } }],
  ['an older version of Synod runs on b', { b: { isOlder: true } }],
  ['it is missing from the program of b', { b: { jobs: 'lacking' } }],
  ['it is missing from the program of d', { d: { jobs: 'retired' } }],
  ['it is missing from the program of c', { c: { jobs: 'retired' } }],
  ['its initial members differ between the nodes: finish the rollout', { b: { founders: 'abd' } }],
  ['it has run on c', { b: { registered: 'abc' } }],
])('a group may hold data (%s)', (doubt, responses) => {
  expect(find(responses)).toMatchObject({ isUnformed: false, reason: expect.stringContaining(`It may hold data (${doubt})`) });
});

test.each<[string, Responses, string[]?]>([
  ['a founder has formed it', { b: { jobs: 'formed' } }],
  ['an added node has seen it formed', { d: { jobs: 'formed' } }],
  ['a node of an older version knows a configuration of it', { d: { jobs: 'reconfigured', isOlder: true } }],
  ['the removed node runs it', { c: {} }],
  ['the node that is being removed can still receive it', { c: { jobs: 'lacking' } }, ['c']],
  ['its missing voter has never been a member', { a: { founders: 'abx' }, b: { founders: 'abx' }, d: { founders: 'abx' } }],
])('a group is not stranded if %s', (_, responses, leaving) => {
  expect(find(responses, leaving)).toBeUndefined();
});
