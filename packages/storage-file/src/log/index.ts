export { logStorage } from './module.js';
export type { FileStorageOptions } from './options.js';
