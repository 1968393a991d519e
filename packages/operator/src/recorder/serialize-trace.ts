import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Node } from '@synod/core';
import type { ClosedNodeStatus } from '@synod/core/internal';
import { KIND, type TraceHeader, VERSION } from './format.js';
import type { TraceBuffer } from './trace-buffer.js';

/** Min size in characters of a chunk of output. */
const MIN_CHUNK_CHARS = 65_536;
/** Time in ms after which serialization yields to the event loop. */
const YIELD_AFTER_MS = 4;

/**
 * Builds the header (first line) of a node's trace. `life` is when the node started recording, and `why` is the incident for which the
 * trace is saved, if any.
 */
export const traceHeaderOf = (node: Pick<Node, 'id' | 'status' | 'members'>, life: number, why: string | undefined): TraceHeader => {
  const { cluster, version, state, groups }: ClosedNodeStatus = node.status();
  const needsVoters = state === 'running' && Object.values(groups).some(({ members }) => members === undefined);
  return {
    ...{ kind: KIND, version: VERSION, node: node.id },
    ...(cluster !== undefined && { cluster }),
    ...(version !== undefined && { synod: version }),
    ...(why !== undefined && { why }),
    ...{ life, state },
    clock: { at: performance.now(), time: Date.now() },
    ...(needsVoters && { voters: node.members.list().flatMap((member) => (member.roles.includes('acceptor') ? member.node : [])) }),
    groups,
  };
};

/** Serializes a trace as JSON lines, the header and then the buffered events, and yields the text in pieces of many lines. */
export function* serializeTrace(header: TraceHeader, buffer: TraceBuffer): Generator<string> {
  let text = `${JSON.stringify(header)}\n`;
  for (const line of buffer.lines()) {
    text += `${line}\n`;
    if (text.length < MIN_CHUNK_CHARS) continue;
    yield text;
    text = '';
  }
  yield text;
}

/** Serializes a trace like `serializeTrace`, but yields to the event loop regularly so that the node keeps serving. */
export async function* serializeTraceAsync(header: TraceHeader, buffer: TraceBuffer): AsyncGenerator<string> {
  let startedAt = performance.now();
  for (const text of serializeTrace(header, buffer)) {
    yield text;
    if (performance.now() - startedAt < YIELD_AFTER_MS) continue;
    await nextTurn();
    startedAt = performance.now();
  }
}
