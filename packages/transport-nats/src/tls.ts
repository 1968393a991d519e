import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import type { TlsOptions } from '@nats-io/transport-node';
import { pemOfFile } from '@synod/core/text';
import { type Certificate, certificatesOf } from '@synod/core/transport';

/** Additional options of Node's TLS, which the NATS client passes through. */
interface NodeTlsOptions extends TlsOptions {
  readonly servername?: string;
  readonly checkServerIdentity?: typeof checkServerIdentity;
}

const pemText = (bytes: Uint8Array): string => Buffer.from(pemOfFile(bytes)).toString();

/**
 * Returns the certificates that the node presents to servers and uses to verify them. Unreadable files are skipped; the next connection
 * attempt reports them.
 */
export const certificatesIn = ({ cert, certFile, ca, caFile }: TlsOptions): readonly Certificate[] => {
  const readPem = (text: string | undefined, path: string | undefined): string | undefined => {
    try {
      return path === undefined ? text : pemText(readFileSync(path));
    } catch {
      return undefined;
    }
  };
  return certificatesOf({ cert: readPem(cert, certFile), ca: readPem(ca, caFile) });
};

const read = async (option: string, path: string): Promise<string> => {
  try {
    return pemText(await readFile(path));
  } catch (error) {
    throw Object.assign(new Error(`tls.${option}: ${(error as Error).message}`, { cause: error }), { code: 'TLS' });
  }
};

/**
 * Builds the `tls` option for one server. The client is given only an IP address, so this adds the host name to verify. The certificate may
 * name one of `aliases` instead. Files are read here, because the client accepts neither UTF-16 nor a byte order mark.
 */
export const tlsFor = async (
  { certFile, keyFile, caFile, ...tls }: NodeTlsOptions,
  host: string,
  aliases: readonly string[],
): Promise<NodeTlsOptions> => ({
  ...(isIP(host) === 0 && { servername: host }),
  ...(aliases[0] !== undefined &&
    tls.servername === undefined && {
      servername: aliases[0],
      checkServerIdentity: (_, certificate) =>
        aliases.some((alias) => checkServerIdentity(alias, certificate) === undefined) ? undefined : checkServerIdentity(host, certificate),
    }),
  ...tls,
  ...(certFile !== undefined && { cert: await read('certFile', certFile) }),
  ...(keyFile !== undefined && { key: await read('keyFile', keyFile) }),
  ...(caFile !== undefined && { ca: await read('caFile', caFile) }),
});
