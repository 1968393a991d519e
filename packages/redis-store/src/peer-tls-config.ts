import { X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import type { TcpTls } from '@synod/transport-tcp';
import { z } from 'zod';
import { isSignedBy } from './certificate-chain.js';
import { readPem } from './pem-file.js';

const PATH = { error: 'the path of a PEM file' };
const path = z
  .string(PATH)
  .min(1, PATH)
  .regex(/^(?!\s*-----BEGIN)/, PATH);
const PEM_FIELDS = ['key', 'cert', 'ca'] as const;

/** The schema of the settings for TLS between nodes: certificate paths, which are the same for all nodes. */
export const peerTls = z.strictObject({ key: path, cert: path, ca: path }, { error: 'an object with key, cert and ca' });

/** The certificate paths for TLS between nodes. `{node}` in a path stands for the node's id. */
export type PeerTls = z.infer<typeof peerTls>;

/** Resolves relative certificate paths against the directory of the configuration file. */
export const resolvePeerTlsPaths = ({ key, cert, ca }: PeerTls, directory: string): PeerTls => ({
  key: resolve(directory, key),
  cert: resolve(directory, cert),
  ca: resolve(directory, ca),
});

/**
 * Returns a function that rereads a node's certificates at each call. It throws, naming the configuration key, if a file cannot be read, or
 * if the certificate belongs to another node or another CA. Without this check, the mistake would show only as a refusal by every peer.
 */
export const peerTlsOf =
  (tls: PeerTls, node: string): (() => TcpTls) =>
  () => {
    const pathOf = (field: keyof PeerTls): string => tls[field].replaceAll('{node}', node);
    const [key, cert, ca] = PEM_FIELDS.map((field) => read(field, pathOf(field))) as [Buffer, Buffer, Buffer];
    const subject = mismatchedSubject(cert, node);
    if (subject !== undefined)
      throw new Error(
        `tls.cert: found ${JSON.stringify(pathOf('cert'))}, a certificate for ${subject}; expected one for ${node}, as common name or DNS name. "{node}" in a path stands for the id of each node`,
      );
    if (isUntrusted(cert, ca))
      throw new Error(
        `tls.cert: found ${JSON.stringify(pathOf('cert'))}, which no authority in ${JSON.stringify(pathOf('ca'))} has signed; expected a certificate signed by an authority in tls.ca, followed by any intermediate certificates`,
      );
    return { key, cert, ca };
  };

const read = (field: string, path: string): Buffer => {
  try {
    return readPem(path);
  } catch (error) {
    throw new Error(`tls.${field}: ${(error as Error).message}`);
  }
};

/**
 * Returns a certificate's subject if it does not name this node. Returns undefined if it does, or if it cannot be parsed, which the
 * transport reports.
 */
const mismatchedSubject = (cert: Buffer, node: string): string | undefined => {
  try {
    const certificate = new X509Certificate(cert);
    const named = certificate.checkHost(node, { subject: 'always', wildcards: false });
    return named === node ? undefined : certificate.subject.replaceAll('\n', ', ');
  } catch {
    return undefined;
  }
};

/** True if the certificate is not signed by `ca`. Returns false if either cannot be parsed, which the transport reports. */
const isUntrusted = (cert: Buffer, ca: Buffer): boolean => {
  try {
    new X509Certificate(ca);
    return !isSignedBy(ca, cert);
  } catch {
    return false;
  }
};
