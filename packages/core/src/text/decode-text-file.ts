import { SynodError } from '../errors.js';

/**
 * Decodes a text file saved by any editor: UTF-8 or UTF-16, with or without a byte order mark, which is stripped. Throws `SynodError`
 * (`NOT_TEXT`) if the file is in neither encoding.
 */
export const textOfFile = (bytes: Uint8Array): string => {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new SynodError('NOT_TEXT', `it is not valid ${encoding.toUpperCase()} text. Save it as UTF-8`, { cause });
  }
};

/**
 * Re-encodes a PEM file as UTF-8 without a byte order mark, because OpenSSL does not recognize PEM after one. Bytes that are not text are
 * returned unchanged.
 */
export const pemOfFile = (bytes: Uint8Array): Uint8Array => {
  try {
    return new TextEncoder().encode(textOfFile(bytes));
  } catch {
    return bytes;
  }
};

/**
 * Detects the encoding from the byte order mark, or else from the positions of zero bytes: UTF-8 text has none, while each ASCII character
 * in UTF-16 has one.
 */
const encodingOf = ([first, second, third, fourth]: Uint8Array): string => {
  if ((first === 0xff && second === 0xfe) || (first && second === 0 && (third === undefined || (third && fourth === 0)))) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second)) return 'utf-16be';
  return 'utf-8';
};
