import type { TracedEvent } from '@synod/core/tracing';
import { TRACE_KIND, TRACE_VERSION, type TraceHeader } from '@synod/operator/internal/browser';

export interface Trace extends TraceHeader {
  /** The events. `at` is on the node's wall clock, in ms since the epoch. */
  readonly events: readonly TracedEvent[];
}

const HEADER_PREFIX = `{"kind":"${TRACE_KIND}"`;

/** True if the contents of a file are node traces, not a saved recording. */
export const holdsTraces = (text: string): boolean => text.startsWith(HEADER_PREFIX);

/** Parses the concatenated traces in a file. Throws a human-readable error. The last line may be incomplete, if its node was cut off. */
export const tracesIn = (text: string): readonly Trace[] => {
  const traces: { head: TraceHeader; events: TracedEvent[] }[] = [];
  const lines = text.split('\n');
  for (const [i, line] of lines.entries()) {
    if (line === '') continue;
    const found = parseLine(line, i === lines.length - 1);
    if (found === undefined) break;
    if (line.startsWith(HEADER_PREFIX)) traces.push({ head: validateHeader(found as unknown as TraceHeader), events: [] });
    else traces.at(-1)?.events.push(found as unknown as TracedEvent);
  }
  return traces.map(({ head, events }) => {
    const clockOffset = head.clock.time - head.clock.at;
    return { ...head, events: events.map((event) => ({ ...event, node: head.node, at: event.at + clockOffset })) };
  });
};

const DAMAGED = 'This trace is damaged. Collect it again with "synod record".';

const parseLine = (line: string, mayBeTruncated: boolean): object | undefined => {
  try {
    return JSON.parse(line, withPayload) as object;
  } catch {
    if (mayBeTruncated) return undefined;
    throw new Error(DAMAGED);
  }
};

const validateHeader = (head: TraceHeader): TraceHeader => {
  if (head.version > TRACE_VERSION)
    throw new Error(
      `This trace was written by a newer Synod: it has format ${head.version}, and this page reads formats up to ${TRACE_VERSION}. Open the playground of that version.`,
    );
  const { node, life, clock, groups } = head;
  if (
    typeof node !== 'string' ||
    typeof life !== 'number' ||
    typeof clock?.at !== 'number' ||
    typeof clock.time !== 'number' ||
    typeof groups !== 'object'
  )
    throw new Error(DAMAGED);
  return head;
};

const placeholders = new Map<number, Uint8Array>();
/** Max size in bytes of the zero-filled buffer that stands in for a payload that was not recorded. */
const MAX_PLACEHOLDER_BYTES = 65_536;

/** True if a payload is a placeholder for one that was not recorded. */
export const isPlaceholder = (payload: Uint8Array): boolean => placeholders.get(payload.length) === payload;

/**
 * A JSON reviver that turns the payloads in a trace back into bytes. If only a payload's length was recorded, it becomes a zero-filled
 * placeholder of that length, up to `MAX_PLACEHOLDER_BYTES`.
 */
const withPayload = (_: string, value: unknown): unknown => {
  const { bytes, base64 } = (value ?? {}) as { readonly bytes?: unknown; readonly base64?: string };
  if (typeof value !== 'object' || typeof bytes !== 'number') return value;
  if (base64 !== undefined) return Uint8Array.fromBase64(base64);
  const length = Math.min(bytes, MAX_PLACEHOLDER_BYTES);
  return placeholders.getOrInsertComputed(length, () => new Uint8Array(length));
};
