import type { Reporter, TestModule } from 'vitest/node';
import { failuresOf } from './failures.js';

const MAX_ERROR_CHARS = 4000;

/** Keeps both ends, because a message that quotes a program's output has the cause and the stack at its end. */
const abridge = (text: string): string =>
  text.length <= MAX_ERROR_CHARS ? text : `${text.slice(0, MAX_ERROR_CHARS / 2)}\n[…]\n${text.slice(-MAX_ERROR_CHARS / 2)}`;

/** A Vitest reporter that prints a file's errors as soon as the file ends. The built-in reporters print them only after the whole run. */
export class EarlyFailureReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    for (const { name, errors } of failuresOf(module)) {
      const details = errors
        .map((error) => [error.stack ?? error.message, String(error.diff ?? '')].map(abridge).join('\n'))
        .join('\nCaused by: ');
      process.stderr.write(`FAILED ${module.relativeModuleId} > ${name}\n${details}\n`);
    }
  }
}
