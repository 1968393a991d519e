import { ConfigurationError } from '@synod/core';
import type { ConnectionDiagnosis } from '@synod/core/text';
import { alreadyRunningError, isPlainName, sharedNameOf } from '@synod/core/transport';
import type { SegmentedFrame } from './segmented-frame.js';

/**
 * Length prefix that marks a heartbeat.
 *
 * The wire format is the same in both directions: a handshake message (hello), then frames, each preceded by its length in bytes as a u32.
 * The length 0xffffffff is a heartbeat, and has no payload. A probe that only asks for the remote name sends no hello. In plain
 * text, it sends a heartbeat, by which a node with a secret recognizes the protocol.
 *
 * A large frame may be sent as in-order fragments, interleaved with other frames. A fragment is preceded by 0xfffffffe and three u32
 * values, which are the frame's length, the fragment's offset, and the fragment's length.
 */
export const HEARTBEAT_MARKER = 0xffffffff;
/** Length prefix that marks a fragment of a large frame. */
export const FRAGMENT_MARKER = 0xfffffffe;
/** Size in bytes of a fragment header. */
export const FRAGMENT_HEADER_BYTES = 16;

/** A frame, either contiguous or split across several buffers. */
export type Frame = Uint8Array | SegmentedFrame;

const VERSION = 'synod-tcp/2';
export const PREFIX_BYTES = 4;
/** Max size in bytes of the handshake message (hello). No larger frame is accepted before the handshake. */
export const MAX_HELLO_BYTES = 1_024;

/** Upper bound of any node's frame size limit. A larger length prefix is a protocol error. */
export const MAX_WIRE_FRAME_BYTES = 1024 ** 3;

/** The received data is not in this transport's protocol, or is not meant for this node. */
export class WireError extends Error {
  constructor(
    message: string,
    readonly diagnosis?: ConnectionDiagnosis,
  ) {
    super(message);
  }
}

export const unknownProtocol = (): WireError =>
  new WireError(`it does not speak ${VERSION}: another program is there, or a node with another transport`, { code: 'OTHER_PROTOCOL' });

export const prefix = (length: number): Buffer => {
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES);
  bytes.writeUInt32BE(length);
  return bytes;
};

/** Returns the header of the fragment that holds bytes `[start, end)` of a frame. */
export const fragmentHeader = (length: number, start: number, end: number): Buffer => {
  const bytes = Buffer.allocUnsafe(FRAGMENT_HEADER_BYTES);
  for (const [i, value] of [FRAGMENT_MARKER, length, start, end - start].entries()) bytes.writeUInt32BE(value, 4 * i);
  return bytes;
};

/** Copies a short frame and its length prefix into one buffer. */
export const prefixed = (frame: Uint8Array): Buffer => {
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + frame.length);
  bytes.writeUInt32BE(frame.length);
  bytes.set(frame, PREFIX_BYTES);
  return bytes;
};

/**
 * Prefix of a refusal message, which is sent in place of a frame to explain why the connection is closing.
 */
const REFUSAL_PREFIX = `${VERSION} refused: `;

/** The diagnoses of the refusals that are sent to the peer. */
export type RefusalDiagnosis = Extract<ConnectionDiagnosis, { code: 'DUPLICATE_NODE' | 'TOO_MANY_CLIENTS' | 'SECRET_MISMATCH' }>;

/** The diagnosis at the end of a refusal. */
const REFUSAL_SUFFIX = / \[(DUPLICATE_NODE \S+ \S+|TOO_MANY_CLIENTS|SECRET_MISMATCH)\]$/;

export const writeRefusal = (reason: string, diagnosis: RefusalDiagnosis): Buffer => {
  const details = diagnosis.code === 'DUPLICATE_NODE' ? ` ${diagnosis.node} ${diagnosis.at}` : '';
  return prefixed(Buffer.from(`${REFUSAL_PREFIX}${reason} [${diagnosis.code}${details}]`));
};

/** Throws `WireError` with the remote end's reason if the frame is a refusal message. */
export const checkRefusal = (frame: Uint8Array): void => {
  if (frame[0] !== REFUSAL_PREFIX.charCodeAt(0) || frame.length > MAX_HELLO_BYTES) return;
  const text = Buffer.from(frame).toString();
  if (!text.startsWith(REFUSAL_PREFIX)) return;
  const [reason = '', suffix = ''] = text.slice(REFUSAL_PREFIX.length).split(REFUSAL_SUFFIX);
  const [code, node, at] = suffix.split(' ');
  if (code === 'TOO_MANY_CLIENTS' || code === 'SECRET_MISMATCH') throw new WireError(reason, { code });
  if (node === undefined || at === undefined) throw new WireError(reason);
  throw new WireError(alreadyRunningError(node, at).message, { code: 'DUPLICATE_NODE', node, at });
};

/** The handshake message, which identifies the sender. */
export interface Hello {
  readonly node: string;
  /** The sender's kind. A node listens for connections; a client does not. */
  readonly kind: 'node' | 'client';
  /** True if the sender accepts a client's `instance`. */
  readonly supportsInstances?: boolean;
  /** The name of this process among the clients that share the certificate of `node`. */
  readonly instance?: string | undefined;
}

const INSTANCES_CAPABILITY = 'instances';

/**
 * Encodes the handshake message: one line each for the protocol version, the node name and its kind (node or client), then the cluster
 * name. Later versions may append words to the kind line.
 */
export const writeHello = ({ node, kind, supportsInstances, instance }: Hello, cluster: string): Uint8Array => {
  const words = [kind, supportsInstances && INSTANCES_CAPABILITY, instance].filter(Boolean);
  const hello = Buffer.from(`${VERSION}\n${node}\n${words.join(' ')}\n${cluster}`);
  if (hello.length > MAX_HELLO_BYTES)
    throw new ConfigurationError(
      'BAD_OPTION',
      `tcpTransport: the cluster name is too long (${cluster.length} characters); use a shorter one`,
    );
  return hello;
};

/** Decodes a handshake message. Throws `WireError` if it is invalid or from another cluster. */
export const readHello = (hello: Uint8Array, cluster: string): Hello => {
  const [version, node = '', kind = '', ...name] = Buffer.from(hello).toString().split('\n');
  if (version !== VERSION) throw unknownProtocol();
  const [what, ...more] = kind.split(' ');
  const role = what === 'client' ? 'client' : 'member';
  const theirs = name.join('\n');
  if (theirs !== cluster)
    throw new WireError(`it is a ${role} of another cluster, named ${JSON.stringify(theirs)} instead of ${JSON.stringify(cluster)}`, {
      code: 'OTHER_CLUSTER',
    });
  if (!isPlainName(node)) throw new WireError('it has no valid node id');
  const instance = what === 'client' ? more.find((word) => sharedNameOf(word) === node) : undefined;
  return {
    node,
    kind: what === 'client' ? 'client' : 'node',
    ...(more.includes(INSTANCES_CAPABILITY) && { supportsInstances: true }),
    ...(instance !== undefined && { instance }),
  };
};
