import { expect, test } from 'vitest';
import { KeyValueMachine } from '../../../packages/redis-store/src/store/key-value-machine.js';
import { LocalListeners } from '../../../packages/redis-store/src/store/local-listeners.js';

test('a replica is observed while a client of its node is blocked or subscribed', () => {
  const listeners = new LocalListeners();
  const machine = new KeyValueMachine(listeners);
  const waiter = { share: undefined, wake: () => {} };
  listeners.awaited.add(['jobs'], waiter);
  expect(machine.isObserved()).toBe(true);
  listeners.awaited.delete(['jobs'], waiter);
  expect(machine.isObserved()).toBe(false);
  listeners.hasSubscribers = () => true;
  expect(machine.isObserved()).toBe(true);
});
