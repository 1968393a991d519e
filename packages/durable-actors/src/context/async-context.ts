import { captureContext, runDetached } from '@synod/core/internal';

/** Runs `work` without the context of any caller. Each run has its own copy of the context, because `enterWith` modifies the current one. */
export const runIsolated = <Result>(work: () => Result): Result => runDetached(captureContext)(work);
