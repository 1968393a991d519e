import { parentPort, workerData } from 'node:worker_threads';
import { runGroups, schedulerOn, type ThreadPort } from '@synod/core/internal';
import { NEVER, Observable } from 'rxjs';
import { type ClockReading, clockOf } from './cross-thread-clock.js';
import { importExports } from './load-module-exports.js';

/** The `workerData` that a thread is started with. */
export interface WorkerStartData {
  /** URL of the module that exports the groups. */
  readonly module: string;
  readonly moment: ClockReading;
  readonly argv: readonly string[];
}

if (parentPort === null) throw new Error('this module can run only in a worker thread of a node. See threads(…)');
const parent = parentPort;
const { module, moment, argv } = workerData as WorkerStartData;
process.argv = [...argv];
const exports = await importExports(module);
const port: ThreadPort = {
  post: (message, transferList) => parent.postMessage(message, [...new Set(transferList)] as ArrayBuffer[]),
  messages$: new Observable((subscriber) => void parent.on('message', (message: object) => subscriber.next(message))),
  close: () => NEVER,
};
runGroups(port, schedulerOn(clockOf(moment)), exports, 'async');
