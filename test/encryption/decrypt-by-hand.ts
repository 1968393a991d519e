import { createDecipheriv, hkdfSync } from 'node:crypto';
import { expect } from 'vitest';

/** Decrypts the documented format independently of the product, so that a change to the format fails a test. */
export const decryptByHand = (ciphertext: Uint8Array, key: Uint8Array, associatedData: string) => {
  const bytes = Buffer.from(ciphertext);
  expect(bytes[0]).toBe(0xe1);
  const saltOffset = 2 + bytes.readUInt8(1);
  const salt = bytes.subarray(saltOffset, saltOffset + 16);
  const counter = bytes.subarray(saltOffset + 16, saltOffset + 24);
  const derived = Buffer.from(hkdfSync('sha256', key, salt, 'synod', 32));
  const decipher = createDecipheriv('aes-256-gcm', derived, Buffer.concat([Buffer.alloc(4), counter]));
  decipher.setAAD(Buffer.from(associatedData)).setAuthTag(bytes.subarray(-16));
  const text = Buffer.concat([decipher.update(bytes.subarray(saltOffset + 24, -16)), decipher.final()]).toString();
  return { keyName: bytes.toString('latin1', 2, saltOffset), salt: salt.toString('hex'), counter: Number(counter.readBigUInt64BE()), text };
};
