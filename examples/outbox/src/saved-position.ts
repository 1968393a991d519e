import { readFile, rename, writeFile } from 'node:fs/promises';

/** A consumer's position in the change feed of a group, stored in a file. */
export class SavedPosition {
  private readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Undefined if no position was saved yet. */
  async read(): Promise<string | undefined> {
    try {
      return await readFile(this.path, 'utf8');
    } catch (error) {
      if ((error as { code?: unknown }).code === 'ENOENT') return undefined;
      throw error;
    }
  }

  /** Saves atomically: a crash leaves either the old position or the new one. */
  async write(position: string): Promise<void> {
    await writeFile(`${this.path}.new`, position);
    await rename(`${this.path}.new`, this.path);
  }
}
