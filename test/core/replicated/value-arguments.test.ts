import { multiPaxos, replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { startSingleNode } from '../../support/virtual-cluster.js';

const echoIn = async (format: number) => {
  const echo = (_: object, argument: unknown): unknown => argument;
  const part = replicated({ initial: {}, commands: { echo }, reads: { read: echo }, protocol: multiPaxos({ format }) });
  return (await startSingleNode(part)).of(part);
};

const HALF = '🎉'.slice(0, 1);

test('a lone surrogate arrives unchanged, and an instance with only getters is refused', async () => {
  class Price {
    readonly #cents = 100;
    get cents(): number {
      return this.#cents;
    }
  }
  class Discounted extends Price {}
  class Marker {}
  const client = await echoIn(8);
  for (const call of [client.echo, client.read]) {
    for (const argument of [HALF, { [HALF]: 1 }, [{ title: `a${HALF}` }]]) expect(await call(argument)).toEqual(argument);
    await expect(call({ price: new Discounted() })).rejects.toMatchObject({ code: 'NOT_PLAIN_DATA' });
    expect(await call(new Marker())).toEqual({});
  }
});

test('format 7 still accepts -0, holes and a Uint8Array, and converts them as earlier releases do', async () => {
  const client = await echoIn(7);
  for (const call of [client.echo, client.read])
    expect(await call([-0, new Array(1), Uint8Array.of(1)])).toStrictEqual([0, [undefined], Buffer.of(1)]);
});

test('format 7 still accepts a lone surrogate, and replaces it as earlier releases do', async () => {
  const client = await echoIn(7);
  for (const call of [client.echo, client.read]) expect(await call(HALF)).toMatch(/^\uFFFD+$/);
});
