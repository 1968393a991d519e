import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';

/** A Vitest reporter that appends one tab-separated line per finished test file: CPU seconds, wall seconds, state and path. */
export class RunJournal implements Reporter {
  constructor(private readonly path: string) {}

  onTestModuleEnd(module: TestModule): void {
    const { cpuSeconds = 0, wallSeconds = 0 } = module.meta() as { cpuSeconds?: number; wallSeconds?: number };
    mkdirSync(dirname(this.path), { recursive: true });
    appendFileSync(this.path, `${[cpuSeconds.toFixed(1), wallSeconds.toFixed(1), module.state(), module.relativeModuleId].join('\t')}\n`);
  }
}
