/** An exclusive file lock. The kernel releases it when its holder dies, but keeps it while the holder is suspended. */
export interface FileLock {
  /** Locks an additional file for as long as `fd` is open. Returns false if that file is already locked. */
  add(fd: number): boolean;
  release(): Promise<void>;
}
