import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { Node } from '@synod/core';
import { type FlightRecorder, recorderOf } from '../recorder/flight-recorder.js';
import { GZIP_OPTIONS } from '../recorder/trace-files.js';
import { json } from './http-helpers.js';

/**
 * `GET /traces`: streams the traces that the node's `recorder()` part saved at incidents, oldest first, followed by the trace in memory.
 * Each is gzipped separately, and they are concatenated.
 */
export const traces = async (node: Node, response: ServerResponse): Promise<void> => {
  const recorder = recorderOf(node);
  if (recorder === undefined)
    return json(response, 404, {
      error: { code: 'NO_RECORDER', message: `node ${node.id} has no recorder: start it with the recorder() part` },
    });
  response.writeHead(200, { 'content-type': 'application/gzip', 'cache-control': 'no-store' });
  await pipeline(gzippedTraces(recorder), response);
};

async function* gzippedTraces(recorder: FlightRecorder): AsyncGenerator<Uint8Array> {
  for (const saved of recorder.savedTraces) yield* saved();
  const gzip = createGzip(GZIP_OPTIONS);
  const compressing = pipeline(recorder.currentTrace(), gzip);
  // Avoid an unhandled rejection if the client has disconnected.
  compressing.catch(() => {});
  try {
    yield* gzip;
    await compressing;
  } finally {
    gzip.destroy();
  }
}
