import { generate } from 'selfsigned';

/** A certificate authority for tests. */
export interface Authority {
  readonly certificate: string;
  /** Issues a certificate. `altNames` defaults to `localhost` and `127.0.0.1`. */
  issue(
    commonName: string,
    kind: 'server' | 'client' | 'both',
    altNames?: readonly AltName[],
    validity?: typeof EXPIRED,
  ): Promise<{ readonly certificate: string; readonly key: string }>;
}

export type AltName = { readonly type: 2; readonly value: string } | { readonly type: 7; readonly ip: string };

export const THIS_NAME: AltName = { type: 2, value: 'localhost' };
export const THIS_ADDRESS: AltName = { type: 7, ip: '127.0.0.1' };

export const EXPIRED = { notBeforeDate: new Date('2001-01-01'), notAfterDate: new Date('2002-01-01') };
export const NOT_YET_VALID = { notBeforeDate: new Date('2048-01-01'), notAfterDate: new Date('2049-01-01') };

const named = (value: string) => [{ name: 'commonName', value }];

export const authority = async (name = 'authority'): Promise<Authority> => {
  const own = await generate(named(name), {
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [
      { name: 'basicConstraints', cA: true, critical: true },
      { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
    ],
  });
  return {
    certificate: own.cert,
    async issue(commonName, kind, altNames = [THIS_NAME, THIS_ADDRESS], validity) {
      const { cert, private: key } = await generate(named(commonName), {
        keyType: 'ec',
        algorithm: 'sha256',
        ...validity,
        ca: { key: own.private, cert: own.cert },
        extensions: [
          { name: 'basicConstraints', cA: false },
          { name: 'extKeyUsage', serverAuth: kind !== 'client', clientAuth: kind !== 'server' },
          {
            name: 'subjectAltName',
            altNames: [...altNames],
          },
        ],
      });
      return { certificate: cert, key };
    },
  };
};
