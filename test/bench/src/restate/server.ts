/** An HTTP/2 server for `POST /Cell/KEY/METHOD`: a node of durable actors, or the service that holds the handlers of Restate's objects. */
import { createServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { colocated, logger, silentLogger, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { DurableActor, durableActors } from '../../../../packages/durable-actors/dist/index.js';
import { cellClassOf } from '../actors/cell.js';

interface NodeSettings {
  readonly role: 'node';
  readonly self: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
}

export type ServerSettings = { readonly port: number } & (NodeSettings | { readonly role: 'service'; readonly packages: string });

type Handler = (request: Http2ServerRequest, response: Http2ServerResponse) => void;

/** The parts of Restate's SDK that are used here. */
interface RestateSdk {
  object(definition: { readonly name: string; readonly handlers: object }): unknown;
  createEndpointHandler(options: { readonly services: readonly unknown[] }): Handler;
}

interface ObjectContext {
  get(name: string): Promise<{ readonly writes: number } | null>;
  set(name: string, value: unknown): void;
}

const serviceHandler = (packages: string): Handler => {
  const restate = createRequire(join(packages, 'package.json'))('@restatedev/restate-sdk') as RestateSdk;
  const set = async (context: ObjectContext, value: string): Promise<void> => {
    const writes = (await context.get('state'))?.writes ?? 0;
    context.set('state', { value, writes: writes + 1 });
  };
  return restate.createEndpointHandler({ services: [restate.object({ name: 'Cell', handlers: { set } })] });
};

const nodeHandler = async ({ self, peers, directory }: NodeSettings): Promise<Handler> => {
  const cells = durableActors({ actors: { Cell: cellClassOf(DurableActor) } });
  const parts = [tcpTransport({ listen: peers[self]!, peers }), fileStorage({ directory }), logger(silentLogger), cells];
  const { Cell } = (await startNode({ self, cluster: colocated(Object.keys(peers)) }, ...parts)).of(cells);
  return (request, response) => {
    const [, , key = '', method] = request.url.split('/');
    const reply = (status: number) => () => response.writeHead(status).end();
    let body = '';
    request.setEncoding('utf8').on('data', (chunk) => (body += chunk));
    request.on('end', () => Cell(key, { deadline: 60_000 })[method as 'set' | 'setAsync'](JSON.parse(body)).then(reply(200), reply(500)));
  };
};

const settings = JSON.parse(process.argv[2] as string) as ServerSettings;
const handler = settings.role === 'node' ? await nodeHandler(settings) : serviceHandler(settings.packages);
createServer(handler).listen(settings.port, '127.0.0.1', () => process.send?.('listening'));
