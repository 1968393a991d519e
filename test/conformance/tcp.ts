import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { connect as connectSecurely, createServer as createSecureServer } from 'node:tls';
import { colocated } from '@synod/core';
import { portAccessOf } from '@synod/core/internal/text';
import type { TransportNetwork, TransportSetting, TransportUnderTest } from '@synod/core/testing';
import type { TcpTls } from '@synod/transport-tcp';
import { PreSharedKeys } from '../../packages/transport-tcp/src/pre-shared-keys.js';
import { TcpTransport } from '../../packages/transport-tcp/src/tcp-transport.js';
import { prefix, prefixed, writeHello } from '../../packages/transport-tcp/src/wire.js';
import { authority } from '../support/certificates.js';
import { freePorts } from '../support/machine.js';

const HOST = '127.0.0.1';
/** Ids under which the suite starts joining nodes. */
const NEWCOMERS = ['b', 'c', 'd', 'e'];
const SECRET = { secret: '0123456789abcdef'.repeat(2) };
const LIMITS = { maxFrameBytes: 1024 * 1024, queueBytes: 8 * 1024 * 1024 };

/** Invalid input: other protocols, and hellos and frames that are wrong or truncated. */
const intrusions = (node: string, other: string, cluster: string): Buffer[] => {
  const stranger = prefixed(writeHello({ node: 'stranger', kind: 'client' }, cluster));
  return [
    Buffer.alloc(0),
    Buffer.from('GET / HTTP/1.1\r\n\r\n'),
    Buffer.alloc(100_000, 255),
    Buffer.alloc(3),
    prefixed(Buffer.alloc(0)),
    prefixed(Buffer.from(`synod-tcp/0\nstranger\nclient\n${cluster}`)),
    prefixed(writeHello({ node, kind: 'node' }, cluster)),
    prefixed(writeHello({ node: other, kind: 'client' }, cluster)),
    stranger.subarray(0, 9),
    Buffer.concat([stranger, prefix(LIMITS.maxFrameBytes + 1)]),
    Buffer.concat([stranger, prefixed(Buffer.alloc(1_000)).subarray(0, 500)]),
  ];
};

const sendAndClose = async (socket: Socket, bytes: Uint8Array): Promise<void> => {
  const closed = new Promise((done) => socket.on('error', () => {}).once('close', done));
  socket.end(bytes, () => socket.destroySoon());
  await closed;
};

/** Certificates are cached, because issuing them takes longer than a test. */
const issued = new Map<string, Promise<TcpTls>>();
let trusted: ReturnType<typeof authority> | undefined;

/** Returns a certificate of the trusted authority for each name. */
const certificatesFor = async (names: readonly string[]): Promise<ReadonlyMap<string, TcpTls>> => {
  trusted ??= authority();
  const { issue, certificate: ca } = await trusted;
  const make = async (name: string): Promise<TcpTls> => {
    const { certificate: cert, key } = await issue(name, 'both');
    return { key, cert, ca };
  };
  for (const name of names) if (!issued.has(name)) issued.set(name, make(name));
  return new Map(await Promise.all(names.map(async (name): Promise<[string, TcpTls]> => [name, (await issued.get(name)) as TcpTls])));
};

const create =
  (secure: 'plain' | 'tls' | 'secret') =>
  async (setting: TransportSetting): Promise<TransportNetwork> => {
    const { cluster, nodes, clients } = setting;
    const certificates = secure === 'tls' ? await certificatesFor([...nodes, ...clients, ...NEWCOMERS, 'stranger']) : undefined;
    const keys = secure === 'secret' ? new PreSharedKeys(portAccessOf('peer', SECRET).secret!, false) : undefined;
    const tlsOf = (name: string) => (keys ? SECRET : certificates && { tls: certificates.get(name) as TcpTls });
    const ports = new Map((await freePorts(nodes.length)).map((port, i) => [nodes[i] as string, port]));
    const peers = Object.fromEntries([...ports].map(([node, port]) => [node, `${HOST}:${port}`]));
    return {
      transport: (self, name = cluster) => {
        const place = clients.includes(self) ? {} : { listen: `${HOST}:${ports.get(self)}` };
        return new TcpTransport({ self, cluster: name, topology: colocated(nodes) }, { ...place, peers, ...LIMITS, ...tlsOf(self) });
      },
      newcomer: (self) =>
        new TcpTransport({ self, cluster, topology: colocated([self]) }, { listen: `${HOST}:0`, ...LIMITS, ...tlsOf(self) }),
      stall: async (node) => {
        const sockets = new Set<Socket>();
        const stopReading = (socket: Socket): void => {
          sockets.add(socket.on('error', () => {}).pause());
          socket.write(prefixed(writeHello({ node, kind: 'node' }, cluster)));
        };
        const tls = certificates?.get(node) ?? keys?.serverOptions;
        const server = tls === undefined ? createServer(stopReading) : createSecureServer(tls, stopReading);
        await once(server.listen(ports.get(node), HOST), 'listening');
        return async () => {
          const closed = once(server.close(), 'close');
          for (const socket of sockets) socket.destroy();
          await closed;
        };
      },
      intrude: async (node) => {
        const port = ports.get(node) as number;
        const tls = certificates?.get('stranger') ?? keys?.primary;
        for (const bytes of intrusions(node, nodes.at(-1) as string, cluster)) {
          await sendAndClose(connect(port, HOST), bytes);
          if (tls !== undefined)
            await sendAndClose(connectSecurely({ port, host: HOST, ...tls, checkServerIdentity: () => undefined }), bytes);
        }
      },
      close: async () => {},
    };
  };

export const tcpTransports: TransportUnderTest = {
  name: 'TCP',
  capabilities: { clients: true, tellsPeers: true },
  reaches: true,
  strangers: true,
  create: create('plain'),
};

export const tlsTransports: TransportUnderTest = { ...tcpTransports, name: 'TCP, with TLS', create: create('tls') };

export const tcpSecretTransports: TransportUnderTest = { ...tcpTransports, name: 'TCP, with a secret', create: create('secret') };
