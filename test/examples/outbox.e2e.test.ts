import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('each order gets one mail, although the mailer is killed between sending and recording it, and a leader is killed', async () => {
  const stdout = await outputOf('outbox');
  expect(stdout).toMatch(/leader [abc] is killed/);
  expect(stdout.match(/the mailer is killed/g)).toHaveLength(3);
  expect(stdout).toMatch(/30 mails are delivered, one for each order; 3 came twice, and were recognized\n$/);
});
