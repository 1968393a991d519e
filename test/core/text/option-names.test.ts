import { coordination } from '@synod/coordination';
import {
  actor,
  colocated,
  createNode,
  group,
  memoryStorage,
  multiPaxos,
  type Part,
  register,
  replicated,
  restoreNode,
  synod,
} from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { nearest } from '@synod/core/internal/text';
import { leader } from '@synod/core/multi-paxos';
import { proposer } from '@synod/core/synod';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { epaxos } from '@synod/epaxos';
import { map, NEVER } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { counter } from '../../support/counters.js';
import { type StartOptions, VirtualCluster } from '../../support/virtual-cluster.js';

const TOTAL = { initial: { total: 0 }, commands: { add: (value: { total: number }) => ++value.total } };

const start = (parts: readonly Part[], options: object = {}) => {
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts }).startAll(['a'], options as StartOptions);
  return { cluster, node: cluster.node('a'), warnings: () => cluster.log.filter((line) => line.includes('unknown option')) };
};

test('nearest prefers the name with the fewest edits, counts a transposition as one, and ignores case', () => {
  expect(nearest('jions', ['join', 'joins'], () => 2)).toBe('joins');
  expect(nearest('SYNOD_DTAA', ['synod_data'], () => 1)).toBe('synod_data');
  expect(nearest('database', ['deadline'])).toBeUndefined();
});

describe('an unknown option is refused at startup', () => {
  const alone = { self: 'a', cluster: colocated(['a']) };
  const decree = { node: 'a', acceptors: ['a'] };
  const listener = { name: 'listener', behavior: () => NEVER };
  const extra = (options: object): object => options;

  test.each<[string, () => unknown]>([
    ['a node has no option "readfrom". Did you mean "readFrom"?', () => createNode({ ...alone, ...extra({ readfrom: 'a' }) })],
    ['a node has no option "database". The options are self,', () => createNode({ ...alone, ...extra({ database: 'shop' }) })],
    ['restoreNode has no option "tell"', () => restoreNode({ ...alone, name: 'new', ...extra({ tell: () => {} }) }, [], memoryStorage())],
    ['an actor has no option "backOff". Did you mean "backoff"?', () => actor({ ...listener, ...extra({ backOff: { min: 1 } }) })],
    ['an actor\'s backoff has no option "least"', () => actor({ ...listener, backoff: extra({ least: 1 }) })],
    ['a standalone role has no option "backOff"', () => proposer({ ...decree, value: 1, ...extra({ backOff: {} }) }, NEVER)],
    ['backoff has no option "least"', () => proposer({ ...decree, value: 1, backoff: { min: 0, max: 0, ...extra({ least: 0 }) } }, NEVER)],
    ['a standalone role has no option "setings"', () => leader({ node: 'a', cluster: alone.cluster, ...extra({ setings: {} }) }, NEVER)],
    ['there is no option election.least', () => multiPaxos({ election: extra({ least: 500 }) })],
    ['there is no option backoff.most', () => register({ backoff: extra({ most: 500 }) })],
  ])('%s', async (message, start) => {
    await expect(async () => start()).rejects.toMatchObject({ code: 'BAD_OPTION', message: expect.stringContaining(message) });
  });

  test('unless its value is undefined', () => {
    expect(start([replicated(TOTAL)], { database: undefined }).warnings()).toEqual([]);
  });
});

test('replicated refuses an unknown option', () => {
  expect(() => replicated({ ...TOTAL, ...{ protocl: multiPaxos() } })).toThrow('has no option "protocl". Did you mean "protocol"?');
  expect(() => replicated({ ...TOTAL, ...{ validate: () => {} } })).toThrow('has no option "validate". The options are');
});

describe.each([
  ['Multi-Paxos', multiPaxos()],
  ['EPaxos', epaxos(undefined, { confirm: false })],
])('under %s', (_, protocol) => {
  const value = replicated({ ...TOTAL, protocol, reads: { total: ({ total }) => total } });

  test.each<['add' | 'total', unknown]>([
    ['add', 5],
    ['add', 0],
    ['add', [5]],
    ['total', 'pens'],
    ['total', new Date(5)],
    ['add', null],
    ['add', new Map()],
    ['add', AbortSignal.abort()],
    ['add', new (class Money {})()],
  ])('%s refuses the extra argument %j', async (name, extra) => {
    const { cluster, node } = start([value]);
    const call = node.of(value)[name](undefined, extra as never);
    await expect(call).rejects.toMatchObject({ code: 'BAD_OPTION', message: expect.stringMatching(/one object.*concatMap/) });
    expect(await cluster.settle(node.of(value).total(undefined, { deadline: 7000 }))).toBe(0);
  });
});

describe('a call with an unknown option is refused:', () => {
  class Tally extends DurableActor {
    state = { total: 40 };

    add() {
      return ++this.state.total;
    }
  }
  type Node = ReturnType<typeof start>['node'];
  const value = replicated(TOTAL);
  const [log, leaderless] = [group('log', multiPaxos(), counter), group('log', epaxos(undefined, { confirm: false }), counter)];
  const [settings, decree] = [group('settings', register()), group('decree', synod<string>())];
  const [locks, actors] = [coordination(), durableActors({ actors: { Tally } })];
  const echo = actor<Message, Message>({
    name: 'echo',
    behavior: (mailbox$) => mailbox$.pipe(map(({ from, message }) => ({ effect: 'send', to: from, message }))),
  });

  test.each<[string, Part, string, string, (node: Node, options: object) => Promise<unknown>]>([
    ['a value’s command', value, 'dedline', 'deadline', (node, options) => node.of(value).add(undefined, options)],
    ['a read', log, 'consistancy', 'consistency', (node, options) => node.of(log).query('total', options)],
    ['EPaxos', leaderless, 'deadlineMs', 'deadline', (node, options) => node.of(leaderless).submit({ add: 2 }, options)],
    ['a register', settings, 'Deadline', 'deadline', (node, options) => node.of(settings).read('k', options)],
    ['a single decree', decree, 'dedline', 'deadline', (node, options) => node.of(decree).propose('v', options)],
    ['a user actor', echo, 'nod', 'node', (node, options) => node.of(echo).ask({ kind: 'ping' }, options)],
    ['a lock', locks, 'timout', 'timeout', (node, options) => node.of(locks).lock('l', () => {}, options)],
  ])('%s', async (_, part, typo, intended, call) => {
    const { cluster, node } = start([part]);
    await cluster.settle(cluster.sleep(500));
    await expect(call(node, { [typo]: 7000 })).rejects.toThrow(`"${typo}". Did you mean "${intended}"?`);
    await expect(call(node, { retries: 3 })).rejects.toThrow(new RegExp(`"retries". The options are .*${intended}`));
    await cluster.settle(call(node, { unset: undefined }));
  });

  test('the options of a page of actors or dead letters are known', async () => {
    const { cluster, node, warnings } = start([actors]);
    const page = { after: 'a', limit: 3, deadline: 7000 };
    await cluster.settle(Promise.all([node.of(actors).Tally.keys(page), node.of(actors).deadLetters.list(page)]));
    expect(warnings()).toEqual([]);
  });
});
