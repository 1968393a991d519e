import { processEnvironment } from '../node-process.js';

/** True if `SYNOD_SHOW_DATA` lets status, events, logs and error messages quote the contents of commands and of the state. */
export const showsData = (): boolean => ['1', 'true'].includes(processEnvironment().SYNOD_SHOW_DATA ?? '');
