import { expect, test } from 'vitest';
import { IDENTITY_KEY, storedBootstrapSet } from '../../packages/core/src/cluster/identity/stored-identity.js';

// No data set can contain this record, because its node refused to start.
test('the record in which release 0.8 names a rival cluster is readable', () => {
  const record = Buffer.from(
    '0000000101611030313233343536373839616263646566000000020000000e3132372e302e302e313a373130320000000e3132372e302e302e313a37313033',
    'hex',
  );
  const recovered = { roles: new Map([[IDENTITY_KEY, { checkpoint: [], records: [record] }]]) };
  expect(storedBootstrapSet(recovered)).toEqual(new Map([['a', '0123456789abcdef']]));
});
