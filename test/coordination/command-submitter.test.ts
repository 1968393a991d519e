import { expect, test, vi } from 'vitest';
import { CommandSubmitter } from '../../packages/coordination/src/command-submitter.js';

test('a renewal may wait in a queue for longer than other commands, so that their overload does not end a lease', async () => {
  const submit = vi.fn(async (_command: unknown, _options: { deadline: number }) => ({ is: 'lost' }));
  const submitter = new CommandSubmitter({ submit } as never, 700, () => {});
  const end = performance.now() + 3_600_000;
  await submitter.submit({ do: 'renew', lock: 'report', token: 7, lease: 3_600_000 }, { end });
  await submitter.submit({ do: 'leave', lock: 'report', place: 3 }, { end });
  const [renewal, other] = submit.mock.calls.map(([, { deadline }]) => deadline);
  expect(renewal).toBeGreaterThan(3_000_000);
  expect(other).toBe(700);
});
