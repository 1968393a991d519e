/* Which calls of `node:crypto` give every replica the same result. A function that a later Node.js adds counts as random. */

import { nodeProcess } from '../../node-process.js';

const DETERMINISTIC = new Set(
  `argon2 argon2Sync checkPrime checkPrimeSync createCipheriv createDecipheriv createDiffieHellmanGroup createECDH createHash createHmac
  createMac createPrivateKey createPublicKey createSecretKey createSign createVerify decapsulate diffieHellman getCipherInfo getCiphers
  getCurves getDiffieHellman getFips getHashes getMacs hash hkdf hkdfSync parsePKCS12 pbkdf2 pbkdf2Sync privateDecrypt privateEncrypt
  publicDecrypt scrypt scryptSync secureHeapUsed setEngine setFips timingSafeEqual verify
  Certificate Cipheriv Decipheriv DiffieHellmanGroup ECDH Hash Hmac KeyObject Sign Verify X509Certificate`.split(/\s+/),
);

/** The aliases of `randomBytes`, which are not enumerable. */
const HIDDEN_ALIASES = ['prng', 'pseudoRandomBytes', 'rng'];

/** A function of `node:crypto`, or a method of one of its classes, that may use randomness. */
export interface RandomFunction {
  readonly holder: object;
  readonly name: string;
  isDeterministic(args: readonly unknown[]): boolean;
}

interface NodeCrypto extends Record<'ECDH' | 'DiffieHellman' | 'DiffieHellmanGroup' | 'Sign', { readonly prototype: object }> {
  readonly constants: { readonly RSA_PKCS1_PSS_PADDING: number };
  createPrivateKey(key: unknown): SigningKey;
}

interface SigningKey {
  readonly asymmetricKeyType?: string;
  /** Present in a `CryptoKey`. */
  readonly algorithm?: { readonly name: string };
  readonly key?: SigningKey;
  readonly padding?: number;
}

const DETERMINISTIC_SIGNATURES = new Set(['rsa', 'ed25519', 'ed448', 'RSASSA-PKCS1-v1_5', 'Ed25519', 'Ed448']);

const never = (): boolean => false;

/** Returns the functions that may use randomness, or none outside Node.js. */
export const randomFunctions = (): readonly RandomFunction[] => {
  const crypto = nodeProcess()?.getBuiltinModule?.('node:crypto') as NodeCrypto | undefined;
  if (crypto === undefined) return [];
  const signsDeterministically = (given: unknown): boolean => {
    const options = Object(given) as SigningKey;
    const { asymmetricKeyType, algorithm } = options.key ?? options;
    const type = asymmetricKeyType ?? algorithm?.name ?? crypto.createPrivateKey(given).asymmetricKeyType;
    return DETERMINISTIC_SIGNATURES.has(type as string) && options.padding !== crypto.constants.RSA_PKCS1_PSS_PADDING;
  };
  const hasGivenPrime = ([prime]: readonly unknown[]): boolean => typeof prime !== 'number';
  const conditions = new Map<string, RandomFunction['isDeterministic']>([
    ['sign', (args) => signsDeterministically(args[2])],
    ['createDiffieHellman', hasGivenPrime],
    ['DiffieHellman', hasGivenPrime],
  ]);
  const names = Object.keys(crypto).filter(
    (name) => !DETERMINISTIC.has(name) && typeof Object.getOwnPropertyDescriptor(crypto, name)?.value === 'function',
  );
  return [
    ...[...names, ...HIDDEN_ALIASES].map((name) => ({ holder: crypto, name, isDeterministic: conditions.get(name) ?? never })),
    ...[crypto.ECDH, crypto.DiffieHellman, crypto.DiffieHellmanGroup].map(({ prototype }) => ({
      holder: prototype,
      name: 'generateKeys',
      isDeterministic: never,
    })),
    { holder: crypto.Sign.prototype, name: 'sign', isDeterministic: ([key]) => signsDeterministically(key) },
  ];
};
