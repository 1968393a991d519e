import { expect, test, vi } from 'vitest';
import { run } from '../../../packages/operator/src/command/run-cli.js';

test('a misread SYNOD_AT is refused with its cause, before any request', async () => {
  const printError = vi.fn();
  expect(await run(['status'], { SYNOD_AT: '"127.0.0.1:7300"' }, { print: vi.fn(), printError })).toBe(2);
  expect(printError).toHaveBeenCalledWith(expect.stringContaining('SYNOD_AT: the value has quotes'));
});
