export { FileStorage, type FileStorageOptions, logStorage } from './log/index.js';
export { fileStorage } from './module.js';
export { NodeDisk } from './node-disk.js';
export type { NodeFile } from './node-file.js';
export { fileCopy } from './open-stopped-node-files.js';
