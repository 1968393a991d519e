import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { ConfigurationError } from '@synod/core';
import { senderOf } from '@synod/core/transport';
import { WireError } from './wire.js';

/** The key and certificate that a node or client presents, and the authority that it trusts, all in PEM format. */
export interface TcpTls {
  readonly key: string | Buffer;
  /**
   * The certificate. It must have the node's or client's id as a DNS name or as its common name, and be valid for both server and client
   * use. The DNS name `ID.DOMAIN` is accepted too, if all certificates use the same domain.
   */
  readonly cert: string | Buffer;
  /** The certificate authority that signed the certificates of all nodes and clients. No other authority is trusted. */
  readonly ca: string | Buffer;
  /**
   * True to accept the DNS name `*.DOMAIN` for every id, so that all nodes can share a certificate. Its holder can then pose as any node.
   * It is read once, at the start. Default: false.
   */
  readonly wildcard?: boolean;
}

/** The node that checks a certificate. */
interface Verifier {
  readonly node: string;
  readonly certificate: X509Certificate | undefined;
  readonly wildcard: boolean;
}

/** Compares the matched name exactly, because `checkHost` ignores case and node ids are case-sensitive. */
const hasName = (certificate: X509Certificate, name: string): boolean =>
  certificate.checkHost(name, { subject: 'always', wildcards: false }) === name;

/**
 * True if a certificate is valid for `node`: it names that id, or the host of that name in a domain in which the verifier's own certificate
 * names the verifier. Other domains do not count, because an authority may also sign for the same names in another cluster.
 */
export const namesNode = (certificate: X509Certificate, node: string, verifier: Verifier): boolean => {
  if (hasName(certificate, node)) return true;
  const labelsOf = (id: string): readonly string[] => (verifier.wildcard ? [id, '*'] : [id]);
  const ownNames = (verifier.certificate?.subjectAltName ?? '').split(', ');
  const domains = labelsOf(verifier.node).flatMap((label) => {
    const prefix = `DNS:${label}.`;
    return ownNames.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
  });
  return domains.some((domain) => labelsOf(node).some((label) => hasName(certificate, `${label}.${domain}`)));
};

/** Throws `ConfigurationError` (`BAD_TLS`) if no server could accept the certificate for `client`, whatever its domain and options. */
export const checkClientCertificate = ({ cert }: TcpTls, client: string): void => {
  const { subject = '', subjectAltName = '' } = new X509Certificate(cert);
  const names = [...`${subject}\n${subjectAltName}`.matchAll(/(?:CN=|DNS:)([^,\s]+)/g)].map(([, name = '']) => name);
  if (names.some((name) => name === client || name.startsWith(`${client}.`) || name.startsWith('*.'))) return;
  throw new ConfigurationError(
    'BAD_TLS',
    `tcpTransport: this client is named ${client}, but its certificate is for ${[...new Set(names)].join(', ') || 'no name'}. Give the client the name in the certificate; any number of clients may share it`,
  );
};

/** Throws `WireError` if the remote end of a TLS connection presented a certificate that does not name `node`. */
export const checkName = (socket: Socket, node: string, own: Omit<Verifier, 'certificate'>): void => {
  if (!(socket instanceof TLSSocket)) return;
  const certificate = socket.getPeerX509Certificate();
  if (certificate !== undefined && namesNode(certificate, node, { ...own, certificate: socket.getX509Certificate() })) return;
  // A certificate for host names may have no subject.
  const names = certificate?.subject?.replaceAll('\n', ', ') ?? certificate?.subjectAltName;
  throw new WireError(`it claims to be ${node}, but its certificate (${names}) does not name that node`, { code: 'TLS_UNTRUSTED' });
};

/**
 * Throws `WireError` if a frame claims a sender other than `node`, the name in the connection's certificate, or its `instance`.
 * A frame without a sender passes this check, because the receiving node discards it anyway.
 */
export const checkSender = (frame: Uint8Array, node: string, instance: string | undefined): void => {
  const sender = senderOf(frame);
  if (sender !== undefined && sender !== node && sender !== instance)
    throw new WireError(`node ${node} sent a frame that claims to be from ${JSON.stringify(sender)}`);
};
