import { expect, test } from 'vitest';
import { shapeReply } from '../../../packages/redis-store/src/server/reply-shape.js';
import { PairsReply } from '../../../packages/redis-store/src/server/resp-encoder.js';
import { call } from '../support/store.js';

test.each(['ZUNION', 'ZINTER', 'ZDIFF'])('%s distinguishes a key named withscores from the option', (name) => {
  expect(shapeReply(call(name, 2, 'a', 'withscores'), ['m'])).toEqual(['m']);
  expect(shapeReply(call(name, 2, 'a', 'withscores', 'withscores'), ['m', '1'])).toBeInstanceOf(PairsReply);
});
