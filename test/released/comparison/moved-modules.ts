import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

/** Maps the former paths of compiled modules to the current ones, both below `packages`. */
type Moves = Readonly<Record<string, string>>;

/** The internal modules that the last release's fixtures import, and that have moved since. */
export const MOVED_MODULES: Moves = {};

/** Writes a module at each former path in `checkout`, which re-exports the current one. */
export const forwardMovedModules = (checkout: string, moves: Moves): void => {
  for (const [former, current] of Object.entries(moves)) {
    const file = join(checkout, 'packages', former);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `export * from './${posix.relative(posix.dirname(former), current)}';\n`);
  }
};
