import { RefusedError } from '@synod/core';
import { encodeFailure } from '../../encoding/outcome.js';
import type { OperationResult, RerunOperation } from '../commands.js';
import type { StoreTables } from '../store-tables.js';

/*
 * Version 1 of the store has no sessions. A node of release 0.6 instead records each turn that another process may have started. These rules
 * remain to replay its log. They must not change.
 */

const MAX_RERUNS = 3;
/** Min time that the last rerun of a message gets to finish. */
const RERUN_GRACE_MS = 5000;

const TOO_MANY_RERUNS = encodeFailure(
  new RefusedError(
    'TOO_MANY_RERUNS',
    `${MAX_RERUNS} processes ran this turn again and none finished it. Check whether the method loops forever or crashes its process`,
  ),
);

export const recordRerun = (tables: StoreTables, operation: RerunOperation): OperationResult => {
  const { calls, queues, time } = tables;
  if (operation.kind === 'recordCallRerun') {
    const ended = tables.checkCallHasEnded(operation.call);
    if (ended !== undefined) return ended;
    const reruns = withRerun((calls.get(operation.call) as readonly string[] | undefined) ?? [], operation.processId);
    calls.set(operation.call, reruns ?? TOO_MANY_RERUNS);
    return reruns === undefined ? { outcome: TOO_MANY_RERUNS } : 'done';
  }
  const message = queues.findDueMessage(operation.actor, operation.message);
  if (message === undefined) return 'conflict';
  const reruns = withRerun(message.reruns, operation.processId);
  if (reruns !== undefined) queues.inboxes.set({ ...message, reruns, dueAt: time });
  else if (time < message.dueAt + RERUN_GRACE_MS) return 'conflict';
  else queues.retryOrDeadLetter(message, TOO_MANY_RERUNS, undefined, time);
  return reruns === undefined ? { outcome: TOO_MANY_RERUNS } : 'done';
};

/** Adds a process to a turn's reruns. Returns undefined if that exceeds the limit. A process that asks again has evidently survived. */
const withRerun = (reruns: readonly string[], processId: string): readonly string[] | undefined => {
  if (reruns.includes(processId)) return reruns;
  return reruns.length < MAX_RERUNS ? [...reruns, processId] : undefined;
};
