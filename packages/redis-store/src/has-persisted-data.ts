import { readdirSync } from 'node:fs';
import { TOKEN_FILE } from '@synod/core/internal/text';
import { dataDirectoryOf, type KvConfig, type NodeConfig } from './config.js';

/** True if an earlier run of the node left data to recover. Lock files and the operator's token do not count. */
export const hasPersistedData = (config: KvConfig, self: NodeConfig): boolean => {
  if (config.storage === 'memory') return false;
  try {
    return readdirSync(dataDirectoryOf(config, self)).some((name) => name !== TOKEN_FILE && !/lock$/i.test(name));
  } catch {
    return false;
  }
};
