import { topology } from '@synod/core';
import { Recording } from '../history/recording.js';
import { KIND, type SavedRecording, VERSION } from './format.js';
import { viewsOf } from './view-deltas.js';

/** Max size of a file's contents, in characters. It is far above the size of any real recording. */
const MAX_FILE_CHARACTERS = 200 << 20;

/** Time in ms for which a lost frame stays visible. It is short because the simulator's networks are fast. */
const LOST_FRAME_VISIBLE_MS = 2;

const NO_RECORDING =
  'This file is not a recording. `npm run simulate` saves one for each failed run, as playground.json.gz in the directory that it prints. `synod record` collects traces from real nodes.';

const isCompressed = async (file: Blob): Promise<boolean> => {
  const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  return first === 0x1f && second === 0x8b;
};

/** Reads a file as a string, decompressing it if necessary. Throws a human-readable error. */
export const textIn = async (file: Blob): Promise<string> => {
  const compressed = await isCompressed(file);
  try {
    return await textOf(compressed ? file.stream().pipeThrough(new DecompressionStream('gzip')) : file.stream());
  } catch {
    throw new Error(compressed ? 'This file is damaged: it could not be decompressed. Save or copy it again.' : NO_RECORDING);
  }
};

/** Parses a recording. Throws a human-readable error if the string is not a recording that this version can display. */
export const recordingIn = (text: string): SavedRecording => {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    throw new Error(NO_RECORDING);
  }
  return validate(parsed);
};

export const readRecording = async (file: Blob): Promise<SavedRecording> => recordingIn(await textIn(file));

const textOf = async (stream: ReadableStream<Uint8Array>): Promise<string> => {
  const decoder = new TextDecoder();
  const reader = stream.getReader();
  const chunks: string[] = [];
  let length = 0;
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return chunks.join('');
    const chunk = decoder.decode(value, { stream: true });
    length += chunk.length;
    if (length > MAX_FILE_CHARACTERS) {
      await reader.cancel();
      throw new Error('too large');
    }
    chunks.push(chunk);
  }
};

const validate = (parsed: unknown): SavedRecording => {
  const { kind, version } = (parsed ?? {}) as Partial<SavedRecording>;
  if (kind !== KIND) throw new Error(NO_RECORDING);
  if (typeof version === 'number' && version > VERSION)
    throw new Error(
      `This recording was saved by a newer Synod: it has format ${version}, and this page reads formats up to ${VERSION}. Open the playground of that version.`,
    );
  if (!isWellFormed(parsed as SavedRecording)) throw new Error('This recording is damaged: parts of it are missing. Save it again.');
  return parsed as SavedRecording;
};

const isTopology = (roles: SavedRecording['roles'], nodes: readonly string[]): boolean => {
  try {
    const all = new Set(topology(roles).nodes);
    return nodes.every((node) => all.has(node));
  } catch {
    return false;
  }
};

/** Validates a recording parsed from a file: true if its fields have the shapes that the page needs to draw it. */
const isWellFormed = ({
  protocol,
  nodes,
  roles,
  seed,
  violation,
  from,
  to,
  views,
  flights,
  lines,
  members,
  troubles,
}: SavedRecording): boolean => {
  const isList = (list: unknown, isValidItem: (one: never) => boolean): boolean =>
    Array.isArray(list) && list.every((one) => typeof one === 'object' && one !== null && isValidItem(one as never));
  const areTimes = (...times: readonly unknown[]): boolean => times.every((time) => typeof time === 'number');
  return (
    Array.isArray(nodes) &&
    nodes.length > 0 &&
    nodes.every((node) => typeof node === 'string') &&
    typeof protocol === 'string' &&
    isTopology(roles, nodes) &&
    (violation === undefined || typeof violation === 'string') &&
    areTimes(seed, from, to) &&
    isList(views, ({ at, node, cells }: SavedRecording['views'][number]) => {
      return (
        areTimes(at) &&
        nodes.includes(node) &&
        (cells === undefined || isList(cells, (cell: { at: unknown }) => typeof cell.at === 'string'))
      );
    }) &&
    isList(
      flights,
      (flight: SavedRecording['flights'][number]) =>
        areTimes(flight.leaves, flight.arrives) &&
        nodes.includes(flight.from) &&
        nodes.includes(flight.to) &&
        Array.isArray(flight.messages) &&
        flight.messages.every((message) => typeof message === 'string'),
    ) &&
    isList(lines, ({ at, text }: SavedRecording['lines'][number]) => areTimes(at) && typeof text === 'string') &&
    isList(members, ({ at, view }: SavedRecording['members'][number]) => areTimes(at) && isList(view?.eras, Array.isArray)) &&
    isList(troubles, ({ at }: SavedRecording['troubles'][number]) => areTimes(at))
  );
};

/** Converts a saved recording to a `Recording`, as if it had just been simulated. */
export const recordingOf = ({ nodes, to, views, flights, lines, members, violation }: SavedRecording): Recording => {
  const recording = new Recording(nodes, LOST_FRAME_VISIBLE_MS);
  recording.add({
    now: to,
    nodes: viewsOf(views),
    flights: flights.map(({ lost, ...flight }, id) => ({ ...flight, id })),
    lost: flights.flatMap(({ lost }, id) => (lost === undefined ? [] : [{ ...lost, id }])),
    ...{ lines, members },
    ...(violation !== undefined && { violation }),
  });
  return recording;
};
