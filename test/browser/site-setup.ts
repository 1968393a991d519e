import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** Makes the page once, before all tests: while it is written, another file of tests could load half of it. */
export const setup = (): void => {
  const script = fileURLToPath(new URL('../../scripts/playground.js', import.meta.url));
  execFileSync(process.execPath, [script, '--build'], { stdio: ['ignore', 'ignore', 'inherit'] });
};
