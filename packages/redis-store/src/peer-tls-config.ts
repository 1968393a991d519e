import { resolve } from 'node:path';
import type { PeerTls } from '@synod/run/internal/settings';
import { z } from 'zod';

const PATH = { error: 'the path of a PEM file' };
const path = z
  .string(PATH)
  .min(1, PATH)
  .regex(/^(?!\s*-----BEGIN)/, PATH);

/** The schema of the settings for TLS between nodes: certificate paths, which are the same for all nodes. */
export const peerTls = z.strictObject(
  { key: path, cert: path, ca: path, wildcard: z.boolean({ error: 'true or false' }).optional() },
  { error: 'an object with key, cert and ca, and optionally wildcard' },
);

/** Resolves relative certificate paths against the directory of the configuration file. */
export const resolvePeerTlsPaths = ({ key, cert, ca, ...options }: PeerTls, directory: string): PeerTls => ({
  ...options,
  key: resolve(directory, key),
  cert: resolve(directory, cert),
  ca: resolve(directory, ca),
});
