/** The transports of a cluster of processes, as options that can be serialized. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { newCurveKeys } from '@synod/transport-zmq';
import { nkeys } from 'nats';
import { authority } from '../support/certificates.js';
import { directory } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { freeAddresses } from '../support/sockets.js';

export interface TransportSettings {
  readonly kind: 'tcp' | 'nats' | 'zmq';
  readonly options: object;
}

/** Prepares the addresses, keys and servers. Resolves with the settings of each member and client. */
export type Network = (members: readonly string[], clients: readonly string[]) => Promise<Readonly<Record<string, TransportSettings>>>;

const byName = <T>(names: readonly string[], valueAt: (name: string, index: number) => T): Record<string, T> =>
  Object.fromEntries(names.map((name, i) => [name, valueAt(name, i)]));

const addressesOf = async (names: readonly string[], scheme = ''): Promise<Record<string, string>> => {
  const addresses = await freeAddresses(names.length);
  return byName(names, (_, i) => scheme + addresses[i]);
};

export const plainTcp: Network = async (members, clients) => {
  const peers = await addressesOf(members);
  return byName([...members, ...clients], (name) => ({ kind: 'tcp', options: { peers, listen: peers[name] } }));
};

export const tcpWithTls: Network = async (members, clients) => {
  const [plain, issuer, names] = [await plainTcp(members, clients), await authority(), [...members, ...clients]];
  const issued = await Promise.all(names.map((name) => issuer.issue(name, 'both')));
  return byName(names, (name, i) => {
    const { key, certificate: cert } = issued[i]!;
    return { kind: 'tcp', options: { ...plain[name]!.options, tls: { key, cert, ca: issuer.certificate } } };
  });
};

/** The server has the permissions of the manual. */
export const natsWithTlsAndNkeys: Network = async (members, clients) => {
  const [issuer, folder, names] = [await authority(), await directory(), [...members, ...clients]];
  const { key, certificate } = await issuer.issue('nats', 'server');
  const [keyFile, certFile] = [join(folder, 'server.key'), join(folder, 'server.pem')];
  await Promise.all([writeFile(keyFile, key), writeFile(certFile, certificate)]);
  const pairs = byName(names, () => nkeys.createUser());
  const users = names.map((name) => ({
    nkey: pairs[name].getPublicKey(),
    permissions: { publish: 'synod.synod.>', subscribe: [name, `${name}.>`, '~all'].map((tokens) => `synod.synod.${tokens}`) },
  }));
  const { port } = await runningNatsServer(
    `tls { cert_file: "${certFile}", key_file: "${keyFile}" }\nauthorization { users: ${JSON.stringify(users)} }`,
  );
  return byName(names, (name) => ({
    kind: 'nats',
    options: { servers: `tls://127.0.0.1:${port}`, nkey: Buffer.from(pairs[name].getSeed()).toString(), tls: { ca: issuer.certificate } },
  }));
};

export const zmqWithCurve: Network = async (members, clients) => {
  const [peers, servers] = [await addressesOf(members, 'tcp://'), await addressesOf(members, 'tcp://')];
  const pairs = byName([...members, ...clients], () => newCurveKeys());
  const publicKeyOf = (name: string): string => pairs[name]!.publicKey;
  return byName([...members, ...clients], (name) => {
    const curve = { secretKey: pairs[name]!.secretKey, nodes: byName(members, publicKeyOf) };
    const options = members.includes(name)
      ? { bind: peers[name], peers, clientBind: servers[name], curve: { ...curve, clients: clients.map(publicKeyOf) } }
      : { servers, curve };
    return { kind: 'zmq', options };
  });
};
