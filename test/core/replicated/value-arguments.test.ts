import { replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { startSingleNode } from '../../support/virtual-cluster.js';

const echoClient = async () => {
  const echo = (_: object, argument: unknown): unknown => argument;
  const part = replicated({ initial: {}, commands: { echo }, reads: { read: echo } });
  return (await startSingleNode(part)).of(part);
};

const HALF = '🎉'.slice(0, 1);

test('a lone surrogate arrives unchanged, and an instance is refused', async () => {
  class Price {
    readonly #cents = 100;
    get cents(): number {
      return this.#cents;
    }
  }
  class Discounted extends Price {}
  class Marker {}
  const client = await echoClient();
  for (const call of [client.echo, client.read]) {
    for (const argument of [HALF, { [HALF]: 1 }, [{ title: `a${HALF}` }]]) expect(await call(argument)).toEqual(argument);
    await expect(call({ price: new Discounted() })).rejects.toMatchObject({ code: 'NOT_PLAIN_DATA' });
    await expect(call(new Marker())).rejects.toMatchObject({ code: 'NOT_PLAIN_DATA' });
  }
});
