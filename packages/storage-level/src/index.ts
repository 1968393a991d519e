export { levelStorage } from './module.js';
export { levelCopy } from './open-stopped-node-database.js';
export type { LevelStorageOptions } from './options.js';
