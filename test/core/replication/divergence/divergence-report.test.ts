import { expect, test } from 'vitest';
import { describeDifference } from '../../../../packages/core/src/replication/divergence/divergence-report.js';
import { Adopter } from '../../../../packages/core/src/replication/values/adopter.js';
import { SnapshotWriter } from '../../../../packages/core/src/replication/values/snapshot.js';
import { showDataInMessages } from '../../../support/show-data.js';

showDataInMessages();

const hashed = (digest: string, value: unknown) => ({ digest, value: [...new SnapshotWriter(new Adopter().adopt(value)).chunks()] });
const shared = {};

test.each<[string, unknown, unknown, string]>([
  ['key order', { a: 1, b: 2 }, { b: 2, a: 1 }, 'value: it is in the order a, b here, and in the order b, a at b'],
  ['the order of a set', [new Set([1, 2])], [new Set([2, 1])], 'value[0]: it is in the order 1, 2 here'],
  ['one byte', [Uint8Array.of(1, 2)], [Uint8Array.of(1, 3)], 'value[0][1]: it is 2 here, and 3 at b'],
  ['an undefined property', { a: undefined, b: 1 }, { b: 1 }, 'value.a: it is undefined here, and nothing at b'],
  ['shared objects', [shared, shared], [{}, {}], 'value[1]: it is the same object as value[0] here, and a separate object at b'],
])('a report names a difference in %s', (_, own, other, expected) => {
  expect(describeDifference(hashed('1', own), hashed('2', other), 'b')).toContain(expected);
});

test('a report names the hashes of states whose values it lacks', () => {
  expect(describeDifference({ digest: '1' }, { digest: '2' }, 'b')).toBe('The states differ in their hash: it is 1 here, and 2 at b');
});
