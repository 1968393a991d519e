import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSettingsFile, secretIn } from '@synod/core/internal/text';
import { expect, test } from 'vitest';
import { directory } from '../../support/machine.js';

test('a file of settings is read whole up to the limit, and refused beyond it', async () => {
  const path = join(await directory(), 'file');
  for (const length of [0, 2 << 20]) {
    writeFileSync(path, Buffer.alloc(length));
    expect(readSettingsFile(path).length).toBe(length);
  }
  writeFileSync(path, Buffer.alloc((2 << 20) + 1));
  expect(() => readSettingsFile(path)).toThrow(expect.objectContaining({ code: 'FILE_TOO_LARGE' }));
});

test.skipIf(process.platform === 'win32')('a secret is not read from a device that never ends', () => {
  const refuse = (message: string): never => {
    throw new Error(message);
  };
  expect(() => secretIn({ SYNOD_SECRET_FILE: '/dev/urandom' }, 'SYNOD_SECRET', refuse)).toThrow('it is larger than 2 MiB');
});
