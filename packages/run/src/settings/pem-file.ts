import { readSettingsFile } from '@synod/core/internal/text';
import { pemOfFile } from '@synod/core/text';
import { describeValue } from './describe-value.js';

/**
 * Reads a PEM file. Throws an error with the path and the cause. If the key itself was given instead of its path, the error does not reveal
 * it.
 */
export const readPem = (path: string): Buffer => {
  if (path.includes('-----BEGIN')) throw new Error(`found ${describeValue(path)}; expected its path`);
  try {
    const pem = Buffer.from(pemOfFile(readSettingsFile(path)));
    if (pem.length === 0) throw new Error('it is empty');
    return pem;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENAMETOOLONG') throw new Error(`found ${path.length} characters; expected a path`);
    throw new Error(`found ${JSON.stringify(path)}, which cannot be read: ${(error as Error).message}`);
  }
};
