import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** The bytes of all files in a directory. */
export const bytesIn = async (directory: string): Promise<number> => {
  // A file that is removed in the meantime takes no space.
  const sizeOf = (name: string): Promise<number> =>
    stat(join(directory, name)).then(
      ({ size }) => size,
      () => 0,
    );
  return (await Promise.all((await readdir(directory)).map(sizeOf))).reduce((sum, size) => sum + size, 0);
};
