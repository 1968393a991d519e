export { blockBytes } from './block-bytes.js';
export { fileCopy } from './file-copy.js';
export {
  type Attempt,
  adviceOn,
  Contents,
  copyOn,
  FileStorage,
  type FileStorageOptions,
  hasTooManyFiles,
  logStorage,
  type Place,
  Room,
  SMALL,
  STAYS_OUT,
  type Steps,
  sequence,
  wait,
} from './log/index.js';
export { fileStorage } from './module.js';
export { NodeDisk } from './node-disk.js';
export type { NodeFile } from './node-file.js';
