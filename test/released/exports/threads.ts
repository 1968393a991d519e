export { type ThreadsOptions, threads } from '@synod/threads';
