import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';
import { failuresOf } from './failures.js';

const MAX_SUMMARY_CHARS = 900;

/** The file's first failure on one line. The innermost cause comes first, since the line may be cut. */
const summarizeFailure = (module: TestModule): string => {
  const [failure] = failuresOf(module);
  if (failure === undefined) return '';
  const errors = failure.errors.toReversed().map(({ message, stacks }) => {
    const frame = stacks?.find(({ file }) => file.includes('/test/'));
    return frame ? `${message} (${frame.file.split('/').at(-1)}:${frame.line})` : message;
  });
  return [failure.name, ...errors].join(' | ').replace(/\s+/g, ' ').slice(0, MAX_SUMMARY_CHARS);
};

/** A Vitest reporter that appends one tab-separated line per finished test file: CPU seconds, wall seconds, state, path and first failure. */
export class RunJournal implements Reporter {
  constructor(private readonly path: string) {}

  onTestModuleEnd(module: TestModule): void {
    const { cpuSeconds = 0, wallSeconds = 0 } = module.meta() as { cpuSeconds?: number; wallSeconds?: number };
    const fields = [cpuSeconds.toFixed(1), wallSeconds.toFixed(1), module.state(), module.relativeModuleId, summarizeFailure(module)];
    mkdirSync(dirname(this.path), { recursive: true });
    appendFileSync(this.path, `${fields.join('\t')}\n`);
  }
}
