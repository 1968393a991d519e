/** `@synod/threads`: runs the groups of a node in threads. */

export { type ThreadsOptions, threads } from './threads.js';
