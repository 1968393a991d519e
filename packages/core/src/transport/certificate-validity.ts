import type { Certificate } from './transport.js';

const PEM = /-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----([^-]+)-----END/g;

/** The ASN.1 tag of a certificate's optional version field. */
const VERSION_TAG = 0xa0;
/** The ASN.1 tag of a time with a two-digit year (UTCTime). */
const UTC_TIME_TAG = 0x17;

interface Asn1Value {
  readonly tag: number;
  readonly begin: number;
  readonly end: number;
}

/** Parses the tag and the bounds of the DER value at offset `at`. */
const valueAt = (bytes: Uint8Array, at: number): Asn1Value => {
  let [begin, length] = [at + 2, bytes[at + 1] ?? 0];
  if (length >= 0x80) {
    const count = length - 0x80;
    length = 0;
    for (let i = 0; i < count; i++) length = 256 * length + (bytes[begin++] ?? 0);
  }
  return { tag: bytes[at] ?? 0, begin, end: begin + length };
};

/** Parses an ASN.1 time into ms since 1970. Two-digit years of 50 and above are in the 1900s. (RFC 5280 §4.1.2.5) */
const timeIn = (bytes: Uint8Array, { tag, begin, end }: Asn1Value): number => {
  const text = String.fromCharCode(...bytes.subarray(begin, end));
  const whole = tag === UTC_TIME_TAG ? `${Number(text.slice(0, 2)) < 50 ? 20 : 19}${text}` : text;
  return Date.parse(whole.replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z'));
};

/**
 * Parses a certificate's validity period, which follows the optional version, the serial number, the algorithm and the issuer. (RFC 5280
 * §4.1)
 */
const validityIn = (base64: string): Omit<Certificate, 'name'> => {
  const bytes = Uint8Array.fromBase64(base64);
  let { begin: at } = valueAt(bytes, valueAt(bytes, 0).begin);
  const first = valueAt(bytes, at);
  if (first.tag === VERSION_TAG) at = first.end;
  for (let i = 0; i < 3; i++) at = valueAt(bytes, at).end;
  const from = valueAt(bytes, valueAt(bytes, at).begin);
  return { from: timeIn(bytes, from), until: timeIn(bytes, valueAt(bytes, from.end)) };
};

/**
 * Returns the validity period of each certificate in a PEM file. Invalid certificates are skipped: the code that uses them reports the
 * error.
 */
const validitiesIn = (pem: string | Uint8Array = ''): readonly Omit<Certificate, 'name'>[] => {
  const text = typeof pem === 'string' ? pem : new TextDecoder().decode(pem);
  return [...text.matchAll(PEM)].flatMap(([, base64 = '']) => {
    const bytes = base64.replace(/\s/g, '');
    if (!/^[A-Za-z0-9+/]+=?=?$/.test(bytes) || bytes.length % 4 !== 0) return [];
    const { from, until } = validityIn(bytes);
    return Number.isFinite(from) && Number.isFinite(until) ? [{ from, until }] : [];
  });
};

/**
 * Returns the validity periods of PEM certificates, for `Transport.certificates` and the `CERTIFICATES` part. All certificates in `cert`
 * must be valid, since they form a chain. In `ca` one valid certificate is enough, since a new authority is added before the old one
 * expires. `option` is the name of the option that holds the certificates.
 */
export const certificatesOf = (
  { cert, ca }: { readonly cert?: string | Uint8Array | undefined; readonly ca?: string | Uint8Array | undefined },
  option = 'tls',
): readonly Certificate[] => {
  const chain = validitiesIn(cert);
  const [last] = [...validitiesIn(ca)].sort((a, b) => b.until - a.until);
  const whole = { from: Math.max(...chain.map(({ from }) => from)), until: Math.min(...chain.map(({ until }) => until)) };
  return [
    ...(chain.length === 0 ? [] : [{ name: `${option}.cert`, ...whole }]),
    ...(last === undefined ? [] : [{ name: `${option}.ca`, ...last }]),
  ];
};
