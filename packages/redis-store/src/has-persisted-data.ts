import { readdirSync } from 'node:fs';
import { dataDirectoryOf, type KvConfig, type NodeConfig } from './config.js';

/** True if an earlier run of the node left data to recover. Lock files do not count. */
export const hasPersistedData = (config: KvConfig, self: NodeConfig): boolean => {
  if (config.storage === 'memory') return false;
  try {
    return readdirSync(dataDirectoryOf(config, self)).some((name) => !/lock$/i.test(name));
  } catch {
    return false;
  }
};
