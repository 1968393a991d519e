import { setTimeout as sleep } from 'node:timers/promises';
import { vi } from 'vitest';

/** Returns the unhandled rejections and the console warnings that `work` causes. Such a rejection does not fail the test run. */
export const ignoredRejections = async (work: () => Promise<void>): Promise<{ unhandled: unknown[]; warnings: string[] }> => {
  const [unhandled, warnings]: [unknown[], string[]] = [[], []];
  const listeners = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection').on('unhandledRejection', (error) => unhandled.push(error));
  const warn = vi.spyOn(console, 'warn').mockImplementation((message) => warnings.push(message));
  try {
    await work();
    // Timers of equal delay fire in order, so this one follows those that report an ignored rejection.
    await sleep(1);
    return { unhandled, warnings };
  } finally {
    warn.mockRestore();
    process.removeAllListeners('unhandledRejection');
    for (const listener of listeners) process.on('unhandledRejection', listener);
  }
};
