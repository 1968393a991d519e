import { X509Certificate } from 'node:crypto';
import type { TcpTls } from '@synod/transport-tcp';
import { namesNode } from '@synod/transport-tcp/internal';
import { isSignedBy } from './certificate-chain.js';
import { readPem } from './settings/pem-file.js';
import type { PeerTls } from './settings/variables.js';

const PEM_FIELDS = ['key', 'cert', 'ca'] as const;

/**
 * Returns a function that rereads a node's certificates at each call. It throws, naming the configuration key, if a file cannot be read, or
 * if the certificate belongs to another node or another CA. Without this check, the mistake would show only as a refusal by every peer.
 */
export const peerTlsOf =
  (tls: PeerTls, node: string): (() => TcpTls) =>
  () => {
    const pathOf = (field: (typeof PEM_FIELDS)[number]): string => tls[field].replaceAll('{node}', node);
    const [key, cert, ca] = PEM_FIELDS.map((field) => read(field, pathOf(field))) as [Buffer, Buffer, Buffer];
    const subject = mismatchedSubject(cert, node, tls.wildcard === true);
    if (subject !== undefined)
      throw new Error(
        `tls.cert: found ${JSON.stringify(pathOf('cert'))}, a certificate for ${subject}; expected one for ${node}, as common name or DNS name, or for a host name that starts with "${node}.". "{node}" in a path stands for the id of each node. A wildcard certificate needs SYNOD_TLS_WILDCARD=true`,
      );
    if (isUntrusted(cert, ca))
      throw new Error(
        `tls.cert: found ${JSON.stringify(pathOf('cert'))}, which no authority in ${JSON.stringify(pathOf('ca'))} has signed; expected a certificate signed by an authority in tls.ca, followed by any intermediate certificates`,
      );
    return { key, cert, ca, ...(tls.wildcard && { wildcard: true }) };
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
const mismatchedSubject = (cert: Buffer, node: string, wildcard: boolean): string | undefined => {
  try {
    const certificate = new X509Certificate(cert);
    if (namesNode(certificate, node, { certificate, node, wildcard })) return undefined;
    return certificate.subject?.replaceAll('\n', ', ') ?? certificate.subjectAltName ?? 'no name';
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
