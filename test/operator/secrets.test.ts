import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { secretIn } from '@synod/core/internal/text';
import type { Environment } from '@synod/core/text';
import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';

const read = (env: Environment): string | undefined =>
  secretIn(env, 'TOKEN', (message) => {
    throw new Error(message);
  });

test('a secret comes from its variable or from a file, without surrounding whitespace', async () => {
  const file = join(await directory(), 'token');
  writeFileSync(file, ' from a file\n');
  expect([read({}), read({ TOKEN: ' direct\n' }), read({ TOKEN_FILE: file })]).toEqual([undefined, 'direct', 'from a file']);
  expect(read({ TOKEN: '', TOKEN_FILE: file })).toBe('from a file');
  expect(() => read({ TOKEN: 'direct', TOKEN_FILE: file })).toThrow(/^TOKEN: TOKEN_FILE is also set; set only one of them$/);
});

test('an unreadable file is an error, which prints its name only if that looks like a path', async () => {
  const missing = join(await directory(), 'missing');
  expect(() => read({ TOKEN_FILE: missing })).toThrow(`TOKEN_FILE: found "${missing}", which cannot be read`);
  expect(() => read({ TOKEN_FILE: 'hunter2' })).toThrow(
    /^TOKEN_FILE: found a name, which cannot be read: ENOENT; expected the path of a file that contains the secret$/,
  );
});
