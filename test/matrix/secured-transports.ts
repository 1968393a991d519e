import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newCurveKeys } from '@synod/transport-zmq';
import { nkeys } from 'nats';
import { textOf } from '../docs/blocks.js';
import { authority } from '../support/certificates.js';
import { freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import type { ProcessCluster } from '../support/process-cluster.js';
import { tlsConfiguration } from '../transport-nats/server-configuration.js';

export const NODES = ['a', 'b', 'c', 'd'];
export const CLIENT = 'web';
export const EVERY_ID = [...NODES, CLIENT];

/** The settings of one transport with its encryption and authentication. */
export interface SecuredTransport {
  readonly variables?: NodeJS.ProcessEnv;
  optionsOf(id: string): object;
  /** A node's address for its peers. Absent if the transport needs only names. */
  peerAddressOf?(id: string): string;
  clientAddressOf(id: string): string;
}

type Setup = (processes: ProcessCluster, cluster: string) => Promise<SecuredTransport>;

const tcp: Setup = async (processes) => {
  const ca = await authority();
  const path = (name: string): string => join(processes.directory, name);
  writeFileSync(path('ca.pem'), ca.certificate);
  for (const id of EVERY_ID) {
    const { key, certificate } = await ca.issue(id, 'both');
    writeFileSync(path(`${id}.key`), key);
    writeFileSync(path(`${id}.pem`), certificate);
  }
  const { key, certificate } = await ca.issue(CLIENT, 'both');
  const addressOf = (id: string): string => `127.0.0.1:${processes.peerPort(id)}`;
  return {
    variables: { SYNOD_TLS_KEY: path('{node}.key'), SYNOD_TLS_CERT: path('{node}.pem'), SYNOD_TLS_CA: path('ca.pem') },
    optionsOf: (id) => (id === CLIENT ? { tls: { key, cert: certificate, ca: ca.certificate } } : {}),
    peerAddressOf: addressOf,
    clientAddressOf: addressOf,
  };
};

/** Returns the permissions that the manual gives to node `a` of the cluster `shop`, with other names. */
const manualPermissions = (cluster: string, id: string): string =>
  /permissions: \{[^}]*"synod\.shop\.a"[^}]*\}/
    .exec(textOf('packages/transport-nats/CREDENTIALS.md'))![0]
    .replace(/\.shop\.a\b/g, `.shop.${id}`)
    .replaceAll('.shop.', `.${cluster}.`);

const nats: Setup = async (_, cluster) => {
  const ca = await authority();
  const keys = new Map(EVERY_ID.map((id) => [id, nkeys.createUser()]));
  const users = [...keys].map(([id, key]) => `{ nkey: "${key.getPublicKey()}", ${manualPermissions(cluster, id)} }`);
  const { port } = await runningNatsServer(`${await tlsConfiguration(ca)}\nauthorization { users: [${users.join()}] }`);
  return {
    optionsOf: (id) => ({
      servers: `tls://127.0.0.1:${port}`,
      tls: { ca: ca.certificate },
      nkey: Buffer.from(keys.get(id).getSeed()).toString(),
    }),
    clientAddressOf: (id) => id,
  };
};

const zmq: Setup = async (processes) => {
  const keys = new Map(EVERY_ID.map((id) => [id, newCurveKeys()]));
  const nodes = Object.fromEntries(NODES.map((id) => [id, keys.get(id)!.publicKey]));
  const clients = [keys.get(CLIENT)!.publicKey];
  const ports = await freePorts(NODES.length);
  const clientAddressOf = (id: string): string => `127.0.0.1:${ports[NODES.indexOf(id)]}`;
  return {
    optionsOf: (id) => {
      const curve = { secretKey: keys.get(id)!.secretKey, nodes };
      return id === CLIENT ? { curve } : { clientBind: clientAddressOf(id), curve: { ...curve, clients } };
    },
    peerAddressOf: (id) => `127.0.0.1:${processes.peerPort(id)}`,
    clientAddressOf,
  };
};

export const SECURED_TRANSPORTS = { tcp, nats, zmq };
export type TransportName = keyof typeof SECURED_TRANSPORTS;
