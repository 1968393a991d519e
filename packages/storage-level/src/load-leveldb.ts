import { errorFrom, StorageError } from '@synod/core';
import { requireFrom } from '@synod/core/transport';
import type * as Level from 'classic-level';
import type { Database } from './key-layout.js';

interface DatabaseOptions {
  readonly createIfMissing?: boolean;
  readonly writeBufferSize?: number;
}

/** Loads LevelDB lazily, so that a missing package or binary produces an error with instructions. Throws `StorageError` (`NO_ADDON`). */
const library = (directory: string): typeof Level => {
  try {
    return requireFrom(import.meta.url)('classic-level') as typeof Level;
  } catch (thrown) {
    const cause = errorFrom(thrown);
    throw new StorageError(
      'NO_ADDON',
      `the database in ${directory} cannot be opened, because classic-level failed to load: ${cause.message.split('\n')[0]}. ` +
        'It is an optional dependency, which the installation omits if it has no binary for this system and cannot be compiled. Install a C++ ' +
        'compiler and reinstall with optional dependencies, or use the file storage for new data. If the program is bundled, exclude ' +
        'classic-level from the bundle and install it alongside: with esbuild --external:classic-level, with other bundlers as "external" (docs/install.md)',
      { cause },
    );
  }
};

export const databaseIn = (directory: string, options: DatabaseOptions): Database => {
  const { ClassicLevel } = library(directory);
  return new ClassicLevel(directory, { valueEncoding: 'view', ...options });
};
