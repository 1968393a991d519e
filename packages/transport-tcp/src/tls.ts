import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { senderOf } from '@synod/core/transport';
import { WireError } from './wire.js';

/** The key and certificate that a node or client presents, and the authority that it trusts, all in PEM format. */
export interface TcpTls {
  readonly key: string | Buffer;
  /**
   * The certificate. It must have the node's or client's id as a DNS name or as its common name, and be valid for both server and client
   * use.
   */
  readonly cert: string | Buffer;
  /** The certificate authority that signed the certificates of all nodes and clients. No other authority is trusted. */
  readonly ca: string | Buffer;
}

/** Throws `WireError` if the remote end of a TLS connection presented a certificate that does not name `node`. */
export const checkName = (socket: Socket, node: string): void => {
  if (!(socket instanceof TLSSocket)) return;
  const certificate = socket.getPeerX509Certificate();
  // Compare the matched name exactly, because `checkHost` ignores case and node ids are case-sensitive.
  if (certificate?.checkHost(node, { subject: 'always', wildcards: false }) !== node)
    throw new WireError(
      `it claims to be ${node}, but its certificate (${certificate?.subject.replaceAll('\n', ', ')}) does not name that node`,
      { code: 'TLS_UNTRUSTED' },
    );
};

/**
 * Throws `WireError` if a frame claims a sender other than `node`, the name in the connection's certificate. A frame without a sender
 * passes this check, because the receiving node discards it anyway.
 */
export const checkSender = (frame: Uint8Array, node: string): void => {
  const sender = senderOf(frame);
  if (sender !== undefined && sender !== node)
    throw new WireError(`node ${node} sent a frame that claims to be from ${JSON.stringify(sender)}`);
};
