import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { type NodeEvent, silentLogger } from '@synod/core';
import { generate } from 'selfsigned';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { threeNodes } from '../../packages/redis-store/src/cluster/three-node-config.js';
import { type KvConfig, parseConfig } from '../../packages/redis-store/src/config.js';
import { startFailure } from '../../packages/redis-store/src/operator/start-failure.js';
import { type StoreNode, startStoreClient, startStoreNode } from '../../packages/redis-store/src/start-store-node.js';
import { isSignedBy } from '../../packages/run/src/certificate-chain.js';
import { type Authority, authority } from '../support/certificates.js';
import { directory } from '../support/machine.js';
import { call } from './support/store.js';

const TLS = { key: '{node}.key', cert: '{node}.pem', ca: 'ca.pem' };

let ours: Authority;

beforeAll(async () => {
  ours = await authority();
});

/** Writes a certificate for `name` into the files of `node`. */
const certify = async (place: string, node: string, name = node): Promise<void> => {
  const { certificate, key } = await ours.issue(name, 'both');
  writeFileSync(join(place, `${node}.pem`), certificate);
  writeFileSync(join(place, `${node}.key`), key);
};

/** Creates a configuration, with certificates for its nodes and for one client. */
const deployment = async (changes: object = {}): Promise<{ readonly place: string; readonly config: KvConfig }> => {
  const place = await directory();
  writeFileSync(join(place, 'ca.pem'), ours.certificate);
  for (const name of ['a', 'b', 'c', 'shop']) await certify(place, name);
  const nodes = threeNodes('tcp', { peers: await freePorts(3) });
  return {
    place,
    config: parseConfig({ cluster: 'test', storage: 'memory', data: 'data', tls: TLS, nodes, ...changes }, 'kv.json', place),
  };
};

const startNode = async (config: KvConfig, index: number, reasons: string[] = []): Promise<StoreNode> => {
  const self = config.nodes[index]!;
  const started = await startStoreNode(config, self, silentLogger, ({ reason }: NodeEvent) => void reasons.push(String(reason))).catch(
    (error) => {
      throw startFailure(error, config, self);
    },
  );
  onTestFinished(() => started.node.stop());
  return started;
};

/** Replaces the certificate of `node` with one that names only this host. */
const certifyHost = async (place: string, node: string, host: string): Promise<void> => {
  const { certificate, key } = await ours.issue('any pod', 'both', [{ type: 2, value: host }]);
  writeFileSync(join(place, `${node}.pem`), certificate);
  writeFileSync(join(place, `${node}.key`), key);
};

test.each([
  ['{node}.kv.shop.svc', {}],
  ['*.kv', { wildcard: true }],
])('nodes connect with certificates for the host %s, but not with one of another domain', async (host, options) => {
  const { place, config } = await deployment({ tls: { ...TLS, ...options } });
  for (const node of ['a', 'b', 'c']) await certifyHost(place, node, host.replace('{node}', node) + (node === 'c' ? '.other' : ''));
  const [a] = await Promise.all([0, 1, 2].map((index) => startNode(config, index)));
  const refusals: unknown[] = [];
  a!.node.events$.subscribe(({ status, reason }) => status === 'refused' && refusals.push(reason));
  await expect.poll(() => refusals.join()).toContain('it claims to be c, but its certificate (CN=any pod) does not name that node');
  await expect.poll(() => a!.node.status().peers.b).toBe('connected');
  expect(a!.node.status().peers.c).not.toBe('connected');
});

test.each(['*.kv.shop.svc', 'b.kv.shop.svc', 'ab.kv.shop.svc'])('node a does not start with a certificate for %s', async (host) => {
  const { place, config } = await deployment();
  await certifyHost(place, 'a', host);
  await expect(startNode(config, 0)).rejects.toThrow('A wildcard certificate needs SYNOD_TLS_WILDCARD=true');
});

test('nodes and clients connect with the configured certificates, and a node keeps its certificate if the new one is invalid', async () => {
  const { place, config } = await deployment();
  const reasons: string[] = [];
  await Promise.all([0, 1, 2].map((index) => startNode(config, index, reasons)));
  const shop = await startStoreClient(config, 'shop');
  onTestFinished(() => shop.node.stop());
  expect(await shop.client.submit([call('INCR', 'count')], { deadline: 60_000 })).toEqual([1]);

  await certify(place, 'a', 'b');
  const again = await startStoreClient(config, 'shop');
  onTestFinished(() => again.node.stop());
  expect(await again.client.submit([call('INCR', 'count')], { deadline: 60_000 })).toEqual([2]);
  // The command can commit before node a has accepted the new connection.
  await expect
    .poll(() => reasons.filter((reason) => reason.includes('certificate')))
    .toEqual([expect.stringMatching(/^keeps using its current certificates: tls\.cert: found ".*a\.pem", a certificate for CN=b/)]);
});

test('the peer port uses TLS, and presents the certificate of its node', async () => {
  const { config } = await deployment();
  await startNode(config, 1);
  const { certificate, key } = await ours.issue('shop', 'both');
  const port = Number(new URL(config.nodes[1]!.address!).port);
  const socket = connect({ host: '127.0.0.1', port, ca: ours.certificate, cert: certificate, key, checkServerIdentity: () => undefined });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'secureConnect');
  expect(socket.getPeerCertificate().subject.CN).toBe('b');
});

test.each<[what: string, spoil: (place: string) => unknown, message: RegExp]>([
  [
    'a file that is missing',
    (place) => rmSync(join(place, 'ca.pem')),
    /^kv\.json: tls\.ca: found ".*\/ca\.pem", which cannot be read: ENOENT/,
  ],
  [
    'a key of another certificate',
    async (place) => writeFileSync(join(place, 'a.key'), (await ours.issue('a', 'both')).key),
    /^kv\.json: tls\.key and tls\.cert/,
  ],
  [
    'a CA file without a certificate',
    (place) => writeFileSync(join(place, 'ca.pem'), 'none'),
    /^kv\.json: tls\.ca is not a PEM certificate/,
  ],
  [
    'the certificate of another node',
    (place) => certify(place, 'a', 'b'),
    /^kv\.json: tls\.cert: found ".*\/a\.pem", a certificate for CN=b; expected one for a, .* "\{node\}" in a path stands for the id/,
  ],
  [
    'a certificate from another CA with the same name',
    async (place) => writeFileSync(join(place, 'ca.pem'), (await authority()).certificate),
    /^kv\.json: tls\.cert: found ".*\/a\.pem", which no authority in ".*\/ca\.pem" has signed/,
  ],
])('%s fails the start with an error that names the configuration key', async (_, spoil, message) => {
  const { place, config } = await deployment();
  await spoil(place);
  await expect(startNode(config, 0)).rejects.toThrow(message);
});

test.each<[object, string]>([
  [{ tls: { cert: 'a.pem', ca: 'ca.pem' } }, 'kv.json: tls.key: found nothing; expected the path of a PEM file'],
  [{ tls: true }, 'kv.json: tls: found true; expected an object with key, cert and ca'],
  [{ transport: 'zmq' }, 'kv.json: tls: unknown key; expected an object with .*, and over TCP tls'],
])('an incomplete tls setting, or one with another transport, is refused: %j', async (changes, message) => {
  await expect(deployment(changes)).rejects.toThrow(new RegExp(message));
});

test('a certificate is trusted if its intermediates, in any order, lead to one of the CAs', async () => {
  type Issuer = { readonly private: string; readonly cert: string };
  const issue = (commonName: string, by?: Issuer, cA = true) =>
    generate([{ name: 'commonName', value: commonName }], {
      keyType: 'ec',
      algorithm: 'sha256',
      ...(by && { ca: { key: by.private, cert: by.cert } }),
      extensions: [{ name: 'basicConstraints', cA }],
    });
  const root = await issue('root');
  const upper = await issue('upper', root);
  const lower = await issue('lower', upper);
  const { cert } = await issue('a', lower, false);
  const signed = (ca: readonly string[], chain: readonly string[]): boolean =>
    isSignedBy(Buffer.from(ca.join('\n')), Buffer.from(chain.join('\n')));
  expect(signed([ours.certificate, root.cert], [cert, upper.cert, lower.cert])).toBe(true);
  expect(signed([root.cert, upper.cert, lower.cert], [cert])).toBe(true);
  expect(signed([cert], [cert])).toBe(true);
  expect(signed([root.cert], [cert, upper.cert])).toBe(false);
  expect(signed([ours.certificate], [cert, lower.cert, upper.cert, root.cert])).toBe(false);
});
