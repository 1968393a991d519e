import { expect, test } from 'vitest';
import { Replica } from '../support/store.js';

test.each([
  [11, 'ERR reply too large, ask for less at a time; nothing happened'],
  [12, 'ERR reply too large: it may have 4 MiB, so ask for less at a time; nothing happened'],
])('the error for a large reply names the limit from log format 12 on (%i)', (format, error) => {
  const replica = new Replica();
  replica.machine.legacyReplay.setFormat(format);
  replica.run('SET', 'k', 'x'.repeat(3e6));
  expect(replica.run('MGET', 'k', 'k')).toBe(`(error) ${error}`);
});
