import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

test('each order has one mail, though the mailer dies between sending and noting, and a leader dies', async () => {
  const program = fileURLToPath(new URL('../../examples/outbox/dist/main.js', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program]);
  expect(stdout).toMatch(/leader [abc] is killed/);
  expect(stdout.match(/the mailer is killed/g)).toHaveLength(3);
  expect(stdout).toMatch(/30 mails are delivered, one for each order; 3 came twice, and were recognized\n$/);
});
