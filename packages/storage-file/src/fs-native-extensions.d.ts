declare module 'fs-native-extensions' {
  const extensions: {
    /**
     * Takes an exclusive lock on the whole file or a range, owned by the open file description. Returns false if a lock is already held.
     */
    tryLock(fd: number, offset?: number, length?: number): boolean;
  };
  // biome-ignore lint/style/noDefaultExport: it is a CommonJS module
  export default extensions;
}
