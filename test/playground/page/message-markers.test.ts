import { expect, test } from 'vitest';
import { marksAt } from '../../../packages/playground/src/page/message-markers.js';

const ACCEPT = 'accept 1.e slot 6 = sugar (commit 6)';

test.each([
  [[ACCEPT, 'propose at 1.e from slot 7 = milk'], 'accept 1.e sugar, propose milk', 'sugar, milk'],
  [[ACCEPT, ACCEPT, 'catch-up request from slot 3'], 'accept 1.e sugar', 'sugar'],
])('the label of the frame %j names each of its values once', (messages, text, brief) => {
  const flights = [{ id: 0, from: 'a', to: 'b', leaves: 0, arrives: 9, messages, isRoutine: false }];
  const [mark] = marksAt({ flights, waiting: [], time: 1, isStill: false, place: (node) => ({ x: node === 'a' ? 0 : 500, y: 0 }) });
  expect(mark).toMatchObject({ text, brief });
});
