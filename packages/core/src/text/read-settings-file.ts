import { SynodError } from '../errors.js';

/** The core also runs in browsers, so it cannot import `node:` modules. */
declare const process: {
  getBuiltinModule(name: 'node:fs'): {
    openSync(path: string, flags: 'r'): number;
    readSync(file: number, buffer: Uint8Array): number;
    closeSync(file: number): void;
  };
};

/** Several times the size of a system's bundle of CA certificates. */
const MAX_FILE_BYTES = 2 * 1024 * 1024;

/**
 * Reads a secret, a certificate or a configuration. It stops at the limit, because the path may name a device that never ends, such as
 * `/dev/urandom`. Throws `SynodError` (`FILE_TOO_LARGE`), or the error of the file system.
 */
export const readSettingsFile = (path: string): Uint8Array => {
  const { openSync, readSync, closeSync } = process.getBuiltinModule('node:fs');
  const buffer = new Uint8Array(MAX_FILE_BYTES + 1);
  const file = openSync(path, 'r');
  try {
    for (let length = 0; length <= MAX_FILE_BYTES;) {
      const bytesRead = readSync(file, buffer.subarray(length));
      if (bytesRead === 0) return buffer.slice(0, length);
      length += bytesRead;
    }
  } finally {
    closeSync(file);
  }
  throw new SynodError('FILE_TOO_LARGE', `it is larger than ${MAX_FILE_BYTES >> 20} MiB. Check that it is the right file`);
};
