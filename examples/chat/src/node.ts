import { colocated, createNode, logger, silentLogger } from '@synod/core';
import { serve, settingsOf, tell } from '@synod/example-processes';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { ContainerModule } from 'inversify';
import { chat, MODEL } from './conversation.js';
import { mockModel } from './mock-model.js';
import { startWebServer } from './web-server.js';

export interface Settings {
  readonly self: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly urls: Readonly<Record<string, string>>;
  readonly directory: string;
}

export interface Report {
  readonly is: 'listening';
  readonly pid: number;
}

const { self, peers, urls, directory } = settingsOf<Settings>();

const node = createNode(
  { self, cluster: colocated(Object.keys(peers)) },
  tcpTransport({ listen: peers[self] as string, peers }),
  fileStorage({ directory }),
  logger(silentLogger),
  new ContainerModule(({ bind }) => void bind(MODEL).toConstantValue(mockModel(`Mock model on node ${self}`))),
  chat,
);
serve(node);
await startWebServer(self, urls, node.of(chat).Conversation);
tell<Report>({ is: 'listening', pid: process.pid });
