import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { entries, isCallError, type RunningNode, replicated } from 'synod';
import { httpStatus } from 'synod/run';

interface Value {
  readonly text: string;
  /** Changes with every write to the key. */
  readonly version: string;
  /** The latest requests that changed the key, and the version that each created. */
  readonly requests?: readonly { readonly id: string; readonly version: string }[];
}

interface Put {
  readonly key: string;
  readonly text: string;
  readonly ifVersion?: string | undefined;
  /** An idempotency key chosen by the caller. A retry with the same key returns the original result, and changes nothing. */
  readonly request?: string | undefined;
}

/** The number of requests remembered for each key. */
const MOST_REQUESTS = 16;

/** The replicated state. One node runs each command, and the log carries its writes to the others. */
export const values = replicated({
  name: 'values',
  initial: entries<Value>(),
  commands: {
    /** Returns the new version, or undefined if the current version of the key is not `ifVersion`. */
    put: (all, { key, text, ifVersion, request }: Put, { index }) => {
      const before = all.get(key);
      const known = before?.requests?.find(({ id }) => id === request);
      if (known !== undefined) return known.version;
      if (ifVersion !== undefined && before?.version !== ifVersion) return undefined;
      const version = `"${index}"`;
      const requests = [...(before?.requests ?? []), ...(request === undefined ? [] : [{ id: request, version }])].slice(-MOST_REQUESTS);
      all.set(key, { text, version, ...(requests.length > 0 && { requests }) });
      return version;
    },
    delete: (all, key: string) => all.delete(key),
  },
  reads: { get: (all, key: string) => all.get(key) },
});

const MOST_BYTES = 256 * 1024;

const bodyOf = async (request: IncomingMessage): Promise<string | undefined> => {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request) {
    bytes += (chunk as Buffer).length;
    if (bytes > MOST_BYTES) return undefined;
    chunks.push(chunk as Buffer);
  }
  return Buffer.concat(chunks).toString();
};

const answer = async (node: RunningNode, request: IncomingMessage, response: ServerResponse): Promise<void> => {
  const end = (status: number, text = '', version?: string): void => {
    response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', ...(version && { etag: version }) }).end(text);
  };
  const key = new URL(request.url ?? '/', 'http://store').pathname.slice(1);
  const store = node.of(values);
  switch (request.method) {
    case 'GET': {
      const value = await store.get(key);
      return value === undefined ? end(404) : end(200, value.text, value.version);
    }
    case 'PUT': {
      const text = await bodyOf(request);
      if (text === undefined) return end(413);
      const id = request.headers['idempotency-key'];
      if (id !== undefined && (typeof id !== 'string' || !/^[\x21-\x7e]{1,64}$/.test(id)))
        return end(400, 'Idempotency-Key must have 1 to 64 visible characters\n');
      const version = await store.put({ key, text, ifVersion: request.headers['if-match'], request: id });
      return version === undefined ? end(412) : end(204, '', version);
    }
    case 'DELETE':
      return end((await store.delete(key)) ? 204 : 404);
    default:
      return end(405);
  }
};

/** Serves the replicated state: `GET`, `PUT` and `DELETE` of `/KEY`. Any node answers any request. */
export const httpStore = (node: RunningNode): Server =>
  createServer((request, response) => {
    answer(node, request, response).catch((error: unknown) => {
      if (!isCallError(error)) return response.destroy(error as Error);
      return response.writeHead(httpStatus(error)).end(`${error.message}\n`);
    });
  });
