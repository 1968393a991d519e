/** Vitest setup file of `directed-mutants.config.ts`. Activates the mutant of each directed test while that test runs. */
import { register } from 'node:module';
import { beforeEach } from 'vitest';
import { DIRECTED_TESTS } from '../simulator/src/mutants/directed-tests.js';
import { SWITCHES } from '../simulator/src/mutation/switches.js';

// Test files share a process.
if (!(SWITCHES in globalThis)) register('../simulator/dist/mutation/loader.js', import.meta.url);
Reflect.set(globalThis, SWITCHES, []);

beforeEach(({ task }) => {
  const switches = DIRECTED_TESTS.map(({ file, title }) => task.file.filepath.endsWith(file) && task.name.includes(title));
  Reflect.set(globalThis, SWITCHES, switches);
  return () => Reflect.set(globalThis, SWITCHES, []);
});
