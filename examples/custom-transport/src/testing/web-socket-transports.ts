import { once } from 'node:events';
import { connect } from 'node:net';
import { type TransportDriverTestOptions, transportDriverUnderTest } from 'synod/core/testing';
import { WebSocket, WebSocketServer } from 'ws';
import { webSocketTransport } from '../web-socket-transport.ts';
import { freePorts } from './free-ports.ts';

const create: TransportDriverTestOptions['create'] = async ({ cluster, nodes, clients }) => {
  const ports = new Map((await freePorts(nodes.length)).map((port, i) => [nodes[i] as string, port]));
  const peers = Object.fromEntries([...ports].map(([node, port]) => [node, `ws://127.0.0.1:${port}`]));
  return {
    transport: (self) => {
      const port = clients.includes(self) ? {} : { host: '127.0.0.1', port: ports.get(self) as number };
      return webSocketTransport({ ...port, peers });
    },
    stallNode: async (node) => {
      const server = new WebSocketServer({ host: '127.0.0.1', port: ports.get(node) as number });
      server.on('connection', (socket) => socket.pause());
      await once(server, 'listening');
      return async () => {
        for (const socket of server.clients) socket.terminate();
        await new Promise((done) => server.close(done));
      };
    },
    // Garbage that is not WebSocket, a WebSocket message of another protocol, and an oversized message.
    sendGarbage: async (node) => {
      for (const noise of ['', 'GET / HTTP/1.1\r\n\r\n', '\xff'.repeat(100_000)]) {
        const socket = connect(ports.get(node) as number, '127.0.0.1').on('error', () => {});
        const closed = new Promise((done) => socket.once('close', done));
        socket.end(noise, 'latin1', () => socket.destroySoon());
        await closed;
      }
      for (const query of ['', `cluster=other&from=x&to=${node}`, `cluster=${cluster}&from=stranger&to=${node}`]) {
        const socket = new WebSocket(`${peers[node]}?${query}`).on('error', () => {});
        socket.on('open', () => socket.send(new Uint8Array(5 * 1024 * 1024)));
        await new Promise((done) => socket.once('close', done));
      }
    },
  };
};

/** The transport under test. */
export const webSocketTransports = transportDriverUnderTest({ name: 'WebSocket', reportsPeers: true, create });
