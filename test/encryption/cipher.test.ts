import { randomBytes } from 'node:crypto';
import { Session } from 'node:inspector/promises';
import type { Keys } from '@synod/encryption';
import { expect, onTestFinished, test } from 'vitest';
import { Cipher, isEmpty } from '../../packages/encryption/src/cipher.js';
import { decryptByHand } from './decrypt-by-hand.js';

const [one, two] = [randomBytes(32), randomBytes(32)];
const keys: Keys = { current: 'one', keys: { one } };
const SECRET = Buffer.from('secret');

const outcome = (cipher: Cipher, ciphertext: Uint8Array, location = 'here'): string | undefined => {
  try {
    return Buffer.from(cipher.decrypt(ciphertext, location)).toString();
  } catch (error) {
    return (error as { code?: string }).code;
  }
};

test('no nonce is used twice: each instance has its own salt, and counts its encryptions', () => {
  const [first, second] = [new Cipher(keys), new Cipher(keys)];
  const headers = [first, first, first, second].map((cipher) => decryptByHand(cipher.encrypt(SECRET, 'here'), one, 'here'));
  expect(headers).toMatchObject([1, 2, 3, 1].map((counter) => ({ keyName: 'one', counter, text: 'secret' })));
  expect(new Set(headers.slice(0, 3).map(({ salt }) => salt)).size).toBe(1);
  expect(headers[3]?.salt).not.toBe(headers[0]?.salt);
});

test('the counter continues when the key is rotated and rotated back', () => {
  let current: 'one' | 'two' = 'one';
  const ring = { one, two };
  const cipher = new Cipher(() => ({ current, keys: ring }));
  for (const [i, name] of (['one', 'two', 'one'] as const).entries()) {
    current = name;
    expect(decryptByHand(cipher.encrypt(SECRET, 'here'), ring[name], 'here')).toMatchObject({ keyName: name, counter: i + 1 });
  }
});

test('one instance decrypts the output of several others', () => {
  const reader = new Cipher(keys);
  for (let i = 0; i < 3; i++) expect(outcome(reader, new Cipher(keys).encrypt(SECRET, 'here'))).toBe('secret');
});

test('a ciphertext with any flipped bit, or truncated to any length, is refused', () => {
  const cipher = new Cipher(keys);
  const ciphertext = cipher.encrypt(SECRET, 'here');
  const minLength = ciphertext.length - SECRET.length;
  for (let at = 0; at < ciphertext.length; at++) {
    const flipped = ciphertext.map((byte, i) => (i === at ? byte ^ 1 : byte));
    expect(outcome(cipher, flipped), `byte ${at}`).toBe(at === 0 ? 'NOT_ENCRYPTED' : at < 2 + 'one'.length ? 'UNKNOWN_KEY' : 'WRONG_KEY');
    expect(outcome(cipher, ciphertext.subarray(0, at)), `length ${at}`).toBe(at < minLength ? 'NOT_ENCRYPTED' : 'WRONG_KEY');
  }
  expect(outcome(cipher, ciphertext, 'elsewhere')).toBe('WRONG_KEY');
});

test.each(['k', 'k'.repeat(64)])('an empty and a one-byte plaintext are distinguished and decrypted with key %s', (name) => {
  const cipher = new Cipher({ current: name, keys: { [name]: one } });
  for (const text of ['', 'x']) {
    const ciphertext = cipher.encrypt(Buffer.from(text), 'here');
    expect([isEmpty(ciphertext), outcome(cipher, ciphertext)]).toEqual([text === '', text]);
  }
});

test('a key name that is a property of every object is unknown', () => {
  const ciphertext = new Cipher({ current: 'toString', keys: { toString: one } }).encrypt(SECRET, 'here');
  expect(outcome(new Cipher(keys), ciphertext)).toBe('UNKNOWN_KEY');
});

test('decryption uses the keys that the source currently returns, not cached ones', () => {
  const ciphertext = new Cipher(keys).encrypt(SECRET, 'here');
  let ring: Keys['keys'] = { two };
  const cipher = new Cipher(() => ({ current: 'two', keys: ring }));
  const outcomes = [{}, { one }, { one: two }, {}].map((others) => {
    ring = { two, ...others };
    return outcome(cipher, ciphertext);
  });
  expect(outcomes).toEqual(['UNKNOWN_KEY', 'secret', 'WRONG_KEY', 'UNKNOWN_KEY']);
});

test('a key ring that is corrupted in place leaves the last valid keys in use, and each new corruption is reported', () => {
  const ring: Record<string, Uint8Array> = { one };
  const errors: string[] = [];
  const cipher = new Cipher({ current: 'one', keys: ring }, (reason) => errors.push(reason));
  for (const length of [16, 16, 32, 16]) {
    ring.one = one.subarray(0, length);
    expect(decryptByHand(cipher.encrypt(SECRET, 'here'), one, 'here').text).toBe('secret');
  }
  expect(errors).toEqual(Array(2).fill(expect.stringContaining('key one has 16 bytes')));
});

test('the counter does not wrap around after one byte', () => {
  const cipher = new Cipher(keys);
  for (let i = 0; i < 256; i++) cipher.encrypt(SECRET, 'here');
  expect(decryptByHand(cipher.encrypt(SECRET, 'here'), one, 'here').counter).toBe(257);
});

/** Sets the private counter through this process's inspector, because 2^32 encryptions would take hours. */
const setCounter = async (cipher: Cipher, uses: number): Promise<void> => {
  const session = new Session();
  session.connect();
  Reflect.set(globalThis, 'cipherUnderTest', cipher);
  onTestFinished(() => {
    Reflect.deleteProperty(globalThis, 'cipherUnderTest');
    session.disconnect();
  });
  // Only REPL mode may access private fields.
  await session.post('Runtime.evaluate', { expression: `cipherUnderTest.#uses = ${uses}`, replMode: true });
};

test('after 2^32 encryptions, the counter restarts with a new salt and its derived key', async () => {
  const cipher = new Cipher(keys);
  await setCounter(cipher, 2 ** 32 - 1);
  const ciphertexts = Array.from({ length: 3 }, () => cipher.encrypt(SECRET, 'here'));
  const headers = ciphertexts.map((ciphertext) => decryptByHand(ciphertext, one, 'here'));
  expect(headers.map(({ counter }) => counter)).toEqual([2 ** 32, 1, 2]);
  expect(headers.map(({ salt }) => salt === headers[1]?.salt)).toEqual([false, true, true]);
  expect(ciphertexts.map((ciphertext) => outcome(cipher, ciphertext))).toEqual(Array(3).fill('secret'));
});
