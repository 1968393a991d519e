import { captureContext } from '@synod/core/internal';

/** The context in which this module was loaded. Node.js has no way to create an empty one. */
const runInRoot = captureContext();

/** Runs `work` without the context of any caller. Each run has its own copy of the context, because `enterWith` modifies the current one. */
export const runIsolated = <Result>(work: () => Result): Result => runInRoot(captureContext)(work);
