import { createReadStream, existsSync } from 'node:fs';
import { join } from 'node:path';
import { backupCopy } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { isBackup } from '@synod/run/internal';
import { fileCopy } from '@synod/storage-file';
import { levelCopy } from '@synod/storage-level';

/** Opens a backup or a node's data directory, detecting which storage wrote it. */
export const openDataCopy = (path: string): DataCopy => {
  if (isBackup(path)) return backupCopy(path, () => createReadStream(path));
  return existsSync(join(path, 'CURRENT')) ? levelCopy({ directory: path }) : fileCopy({ directory: path });
};
