import { AddressBook, type Message } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { expectTaken } from './wire-check.js';

test('a message that another node would refuse is found where it is sent', () => {
  const addresses = new AddressBook();
  const say = (bytes: number) => () =>
    expectTaken({
      from: addresses.of('A', 'log', 'learner'),
      to: addresses.of('B', 'log', 'leader'),
      message: { kind: 'slower', bytes } as Message,
    });
  expect(say(4_075_729)).not.toThrow();
  expect(say(4_075_729.23)).toThrow('B would refuse slower of A: malformed: expected a whole number');
});
