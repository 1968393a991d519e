import { entries, replicated, state } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

class Shop {
  sold = 0;
  sell(): number {
    return ++this.sold;
  }
}

test.each<[object, string]>([
  [{ f: () => 1 }, 'initial.f is a function'],
  [{ later: Promise.resolve(1) }, 'initial.later is a Promise'],
  [{ all: [{ like: /x/ }] }, 'initial.all[0].like is a RegExp'],
  [new Shop(), 'initial is an instance of Shop'],
  [{ cart: Object.defineProperty({}, 'count', { get: () => 1, enumerable: true }) }, 'initial.cart.count is a getter'],
  [new Map([['why', new Error('x')]]), 'initial.get("why") is an Error'],
])('an initial value that is not plain data is refused with its path: $1', (initial, found) => {
  const refused = (maker: string) =>
    expect.objectContaining({ code: 'BAD_STATE_MACHINE', message: expect.stringContaining(`${maker}({ … }): ${found}`) });
  expect(() => replicated({ initial, commands: {}, reads: {} })).toThrow(refused('replicated'));
  expect(() => state({ initial, apply: () => 1, read: () => 1 })).toThrow(refused('state'));
});

test('an initial value with every supported type causes no warning', () => {
  const cluster = new VirtualCluster();
  const initial = { at: new Date(5), all: new Map([[{ a: 1 }, new Set([2n ** 70n])]]), bytes: new Uint8Array(1), none: undefined };
  cluster.start('a', {
    parts: [replicated({ name: 'a', initial, commands: {}, reads: {} }), replicated({ name: 'b', initial: entries(), commands: {} })],
  });
  expect(cluster.log).toEqual([]);
});
