import { createRequire } from 'node:module';
import { errorFrom, StorageError } from '@synod/core';
import type * as Level from 'classic-level';
import type { Database } from './layout.js';

interface DatabaseOptions {
  readonly createIfMissing?: boolean;
  readonly writeBufferSize?: number;
}

/**
 * Loads the library with `require`, which hides it from bundlers: they would inline its code and leave its binary behind. A CommonJS bundle has no
 * `import.meta.url`.
 */
const load = (): typeof Level => {
  const find = createRequire(typeof __filename === 'string' ? __filename : import.meta.url);
  return find('classic-level') as typeof Level;
};

/** LevelDB is loaded when it is needed, so that a program in which it has no binary is told what to do. Throws `StorageError` (`NO_ADDON`). */
const library = (directory: string): typeof Level => {
  try {
    return load();
  } catch (thrown) {
    const cause = errorFrom(thrown);
    throw new StorageError(
      'NO_ADDON',
      `the database in ${directory} cannot be opened, for classic-level does not load: ${cause.message.split('\n')[0]}. If the program is a bundle, leave ` +
        'classic-level out of that, and install it beside: with esbuild --external:classic-level, with others as "external" (docs/install.md)',
      { cause },
    );
  }
};

export const databaseIn = (directory: string, options: DatabaseOptions): Database => {
  const { ClassicLevel } = library(directory);
  return new ClassicLevel(directory, { valueEncoding: 'view', ...options });
};
