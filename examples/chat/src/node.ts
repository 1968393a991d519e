import { runNode } from 'synod/run';
import { chat, withModel } from './conversation.ts';
import { mockModel } from './mock-model.ts';
import { webServer } from './web-server.ts';

const { PORT = '8080', KUBERNETES_SERVICE_HOST, CHAT_URLS } = process.env;
/** The chat has no authentication, so outside a pod it listens on loopback by default. */
const host = process.env.CHAT_HOST ?? (KUBERNETES_SERVICE_HOST === undefined ? '127.0.0.1' : '0.0.0.0');

await runNode(
  ({ self }) => [withModel(mockModel(`Mock model on node ${self}`)), chat],
  (node) => webServer(node.id, CHAT_URLS?.split(',') ?? [], node.of(chat).Conversation).listen(Number(PORT), host),
  { init: process.argv.includes('--init') },
);
process.send?.('started');
