import { mkdirSync } from 'node:fs';
import { group, multiPaxos, stateMachine } from '@synod/core';
import { FileCounter } from '../support/file-counter.js';

/** A counter whose file is in `path`, whatever the node's storage is. */
export const counterAt = (path: string) => {
  mkdirSync(path, { recursive: true });
  return group(
    'files',
    multiPaxos(),
    stateMachine(() => new FileCounter(path)),
  );
};
