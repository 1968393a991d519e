import { expect, test } from 'vitest';
import { FencedLedger } from '../../examples/lock-service/src/fenced-ledger.js';
import { outputOf } from './run-example.js';

test('the ledger refuses a token below the highest that it has seen', () => {
  const ledger = new FencedLedger();
  const written = [2, 2, 1, 3].map((token) => ledger.write(token, `under ${token}`).accepted);
  expect(written).toEqual([true, true, false, true]);
  expect(ledger.lines).toEqual(['under 2', 'under 2', 'under 3']);
});

test('the late write of a frozen holder is refused, after the leader was killed and the lock was granted to another worker', async () => {
  const stdout = await outputOf('lock-service');
  const inOrder = [
    /worker-1 is granted the lock for 2 s: token (\d+)/,
    /leader [abc] is killed/,
    /worker-2 is granted the lock for 2 s: token (\d+)/,
    /worker-1 writes under token \d+: REFUSED/,
    /learns that it has lost the lock/,
    /worker-1 is granted the lock for 2 s: token (\d+)/,
    /The ledger holds\n {2}worker-1, .*\n {2}worker-2, .*\n {2}worker-1, .*\n$/,
  ];
  let from = 0;
  for (const expected of inOrder) {
    const found = expected.exec(stdout.slice(from));
    expect([expected, found]).toEqual([expected, expect.anything()]);
    from += found!.index;
  }
});
