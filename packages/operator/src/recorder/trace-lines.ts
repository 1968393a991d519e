import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Node } from '@synod/core';
import { KIND, type TraceHeader, VERSION } from './format.js';
import type { TraceBuffer } from './trace-buffer.js';

/** Min size in characters of a chunk of output. */
const MIN_CHUNK_CHARS = 65_536;
/** Time in ms after which serialization yields to the event loop. */
const YIELD_AFTER_MS = 4;

/** Builds the trace header for a node that is running or has just stopped. */
export const traceHeaderOf = (node: Pick<Node, 'id' | 'status'>, life: number, why: string | undefined): TraceHeader => {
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
export function* serializeTrace(head: TraceHeader, memory: TraceBuffer): Generator<string> {
  let text = `${JSON.stringify(head)}\n`;
  for (const line of memory.lines()) {
    text += `${line}\n`;
    if (text.length < MIN_CHUNK_CHARS) continue;
    yield text;
    text = '';
  }
  yield text;
}

/** Serializes a trace like `serializeTrace`, but yields to the event loop regularly so that the node keeps serving. */
export async function* serializeTraceAsync(head: TraceHeader, memory: TraceBuffer): AsyncGenerator<string> {
  let begun = performance.now();
  for (const text of serializeTrace(head, memory)) {
    yield text;
    if (performance.now() - begun < YIELD_AFTER_MS) continue;
    await nextTurn();
    begun = performance.now();
  }
}
