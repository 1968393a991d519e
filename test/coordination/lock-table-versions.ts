import type { Held, QueueCommand, QueueResult } from '@synod/coordination';
import { type StateMachinePart, stateMachine } from '@synod/core';
import { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';

export type LockPart = StateMachinePart<QueueCommand, QueueResult, string, Held | null>;

/** The lock table of the first release. */
export const version1 = (): LockPart => stateMachine(() => new LockTable()) as LockPart;

/** The lock table of the release that added wait queues. */
export const version2 = (): LockPart =>
  stateMachine(() => new LockTableV2(), { version: 2, before: version1(), migrate: (before, now) => now.migrate(before as LockTable) });
