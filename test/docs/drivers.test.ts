import { expect, test } from 'vitest';
import { textOf } from './blocks.js';

test('the storage guide warns of a failover to an asynchronous replica, with the remedy', () => {
  expect(textOf('docs/extend/storage.md')).toMatch(/\[!WARNING\](\n>.*)*asynchronous replica loses votes.*replace that node/);
});

test('the transport guide states when a client connects, and how its driver finds the members', () => {
  expect(textOf('docs/extend/transport.md')).toMatch(
    /client to every member before it has anything to send.*\n.*host\.isClient.*host\.nodes/,
  );
});
