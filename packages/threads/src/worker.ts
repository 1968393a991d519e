import { parentPort, workerData } from 'node:worker_threads';
import { groupsAmong, runGroups, schedulerOn, type ThreadPort } from '@synod/core';
import { NEVER, Observable } from 'rxjs';
import { clockOf, type Moment } from './clock.js';

/** What a thread is started with. */
export interface Start {
  /** The URL of the module that has the groups. */
  readonly module: string;
  readonly moment: Moment;
}

if (parentPort === null) throw new Error('this module runs in the threads of a node: see threads(…)');
const parent = parentPort;
const { module, moment } = workerData as Start;
const exported: Readonly<Record<string, unknown>> = await import(module);
// All that a CommonJS module exports is its default, and only some of it has a name of its own.
const { default: whole } = exported;
const found = [...Object.values(exported), ...(typeof whole === 'object' && whole !== null ? Object.values(whole) : [])];
const port: ThreadPort = {
  post: (message, owned) => parent.postMessage(message, [...new Set(owned)] as ArrayBuffer[]),
  messages$: new Observable((subscriber) => void parent.on('message', (message: object) => subscriber.next(message))),
  close: () => NEVER,
};
runGroups(port, schedulerOn(clockOf(moment)), groupsAmong(found), 'async');
