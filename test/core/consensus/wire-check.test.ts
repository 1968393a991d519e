import type { Message } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import { expectDecodable } from './wire-check.js';

test('a message that its receiver would reject fails the test when it is sent', () => {
  const addresses = new AddressBook();
  const send = (bytes: number) => () =>
    expectDecodable({
      from: addresses.of('A', 'log', 'learner'),
      to: addresses.of('B', 'log', 'leader'),
      message: { kind: 'synod:throttleForSnapshotTransfer', bytes } as Message,
    });
  expect(send(4_075_729)).not.toThrow();
  expect(send(4_075_729.23)).toThrow(
    'B would refuse synod:throttleForSnapshotTransfer of A: malformed: a synod:throttleForSnapshotTransfer from A: expected a whole number',
  );
});
