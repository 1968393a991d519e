import { pemOfFile, textOfFile } from '@synod/core/text';
import { expect, test } from 'vitest';

const TEXT = '{ "drink": "Käse, 茶" }\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

test.each<[string, Uint8Array]>([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16 with a mark', utf16(`\ufeff${TEXT}`)],
  ['UTF-16, the other way round, with a mark', utf16(`\ufeff${TEXT}`).swap16()],
  ['UTF-16 without a mark', utf16(TEXT)],
  ['UTF-16, the other way round, without a mark', utf16(TEXT).swap16()],
])('a file in %s is read as what was written', (_, bytes) => {
  expect(textOfFile(bytes)).toBe(TEXT);
});

test('short files are read, too, and an empty one', () => {
  expect(['', 'a', 'ab'].map((text) => textOfFile(Buffer.from(text)))).toEqual(['', 'a', 'ab']);
  expect(textOfFile(utf16('a'))).toBe('a');
});

test('a file that is no text of these is refused, and not misread', () => {
  expect(() => textOfFile(Buffer.from('Käse', 'latin1'))).toThrow(
    expect.objectContaining({ code: 'NOT_TEXT', message: 'it is not valid UTF-8 text. Save it as UTF-8' }),
  );
});

test('a PEM file begins with its first line, and what is no text is left to who knows it', () => {
  expect(pemOfFile(utf16('\ufeff-----BEGIN'))).toEqual(new TextEncoder().encode('-----BEGIN'));
  const binary = Uint8Array.of(0x30, 0x82, 0xff);
  expect(pemOfFile(binary)).toBe(binary);
});
