import { expect, test } from 'vitest';
import { TransactionScope } from '../../../packages/sqlite/src/statements/transaction-scope.js';

test("code is inside a transaction until that ends, also within another database's transaction", () => {
  const [shop, audit] = [{}, {}];
  const outer = new TransactionScope(shop);
  const inside = () => [shop, audit, {}].map(TransactionScope.isInside);
  outer.run(() =>
    new TransactionScope(audit).run(() => {
      expect(inside()).toEqual([true, true, false]);
      outer.close();
      expect(inside()).toEqual([false, true, false]);
    }),
  );
  expect(inside()).toEqual([false, false, false]);
});
