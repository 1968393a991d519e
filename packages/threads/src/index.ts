/** `@synod/threads`: runs a node's groups in worker threads. */

export { type ThreadsOptions, threads } from './threads.js';
