export { LevelStorage } from './level-storage.js';
export { levelStorage } from './module.js';
export { levelCopy } from './open-stopped-node-database.js';
export type { LevelStorageOptions } from './options.js';
