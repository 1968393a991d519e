import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import type { Node } from '@synod/core';

/**
 * `GET /backup`: streams the state of all groups, or of the ones named by `?group=NAME&group=NAME`, with backpressure from the reader. If
 * the node refuses, the response is an error. A failure after the first byte cuts the response off, which leaves a truncated backup.
 * The exports add `&unencrypted`.
 */
export const backup = async (node: Node, request: IncomingMessage, response: ServerResponse): Promise<void> => {
  const { searchParams } = new URL(request.url ?? '/', 'http://node');
  const groups = searchParams.getAll('group');
  const bytes = (searchParams.has('unencrypted') ? node.unencryptedBackup(...groups) : node.backup(...groups))[Symbol.asyncIterator]();
  try {
    const first = await bytes.next();
    response.writeHead(200, { 'content-type': 'application/octet-stream', 'cache-control': 'no-store' });
    await pipeline(async function* () {
      if (!first.done) yield first.value;
      yield* { [Symbol.asyncIterator]: () => bytes };
    }, response);
  } finally {
    // Release the backup even if the reader disconnected before anything was sent.
    await bytes.return?.();
  }
};
