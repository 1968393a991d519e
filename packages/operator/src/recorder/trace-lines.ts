import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Node } from '@synod/core';
import { KIND, type TraceHead, VERSION } from './format.js';
import type { TraceMemory } from './memory.js';

/** Min size in characters of a chunk of output. */
const TOGETHER = 65_536;
/** Time in ms after which serialization yields to the event loop. */
const LONGEST = 4;

/** Builds the trace header for a node that is running or has just stopped. */
export const headOf = (node: Pick<Node, 'id' | 'status'>, life: number, why: string | undefined): TraceHead => {
  const { cluster, version, state, groups } = node.status();
  return {
    ...{ kind: KIND, version: VERSION, node: node.id },
    ...(cluster !== undefined && { cluster }),
    ...(version !== undefined && { synod: version }),
    ...(why !== undefined && { why }),
    ...{ life, state },
    clock: { at: performance.now(), time: Date.now() },
    groups,
  };
};

/** Serializes a trace, in chunks. */
export function* textOf(head: TraceHead, memory: TraceMemory): Generator<string> {
  let text = `${JSON.stringify(head)}\n`;
  for (const line of memory.lines()) {
    text += `${line}\n`;
    if (text.length < TOGETHER) continue;
    yield text;
    text = '';
  }
  yield text;
}

/** Serializes a trace like `textOf`, but yields to the event loop regularly so that the node keeps serving. */
export async function* textMeanwhile(head: TraceHead, memory: TraceMemory): AsyncGenerator<string> {
  let begun = performance.now();
  for (const text of textOf(head, memory)) {
    yield text;
    if (performance.now() - begun < LONGEST) continue;
    await nextTurn();
    begun = performance.now();
  }
}
