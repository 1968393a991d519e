import { expect, test } from 'vitest';
import { waitOf } from '../../../../packages/core/src/cluster/identity/founding-text.js';

test('removing a node from foundWith is advised only if that could end the wait', () => {
  const adviceFor = (missing: string, listed: readonly string[], forbidsEmpty = false) =>
    waitOf({ kind: 'silence' }, [missing], { listed, initialVoters: ['b', 'c'], logs: [], forbidsEmpty })?.advice;
  expect(adviceFor('d', ['b', 'c', 'd'])).toMatch(/^Start d, .*Remove a node from "foundWith"/);
  expect(adviceFor('b', ['b', 'c', 'd'])).toMatch(/^Start b, .*certificates$/);
  expect(adviceFor('b', ['b', 'c'], true)).toMatch(/^Start b, .*certificates$/);
});
