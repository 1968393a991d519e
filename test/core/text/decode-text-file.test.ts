import { pemOfFile, textOfFile } from '@synod/core/text';
import { expect, test } from 'vitest';

const TEXT = '{ "drink": "Käse, 茶" }\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

test.each<[string, Uint8Array]>([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a BOM', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16LE with a BOM', utf16(`\ufeff${TEXT}`)],
  ['UTF-16BE with a BOM', utf16(`\ufeff${TEXT}`).swap16()],
  ['UTF-16LE without a BOM', utf16(TEXT)],
  ['UTF-16BE without a BOM', utf16(TEXT).swap16()],
])('a file in %s is decoded', (_, bytes) => {
  expect(textOfFile(bytes)).toBe(TEXT);
});

test('short and empty files are decoded', () => {
  expect(['', 'a', 'ab'].map((text) => textOfFile(Buffer.from(text)))).toEqual(['', 'a', 'ab']);
  expect(textOfFile(utf16('a'))).toBe('a');
});

test('a file in another encoding is refused', () => {
  expect(() => textOfFile(Buffer.from('Käse', 'latin1'))).toThrow(
    expect.objectContaining({ code: 'NOT_TEXT', message: 'it is not valid UTF-8 text. Save it as UTF-8' }),
  );
});

test('a PEM file is converted to UTF-8 without a BOM, and binary data are unchanged', () => {
  expect(pemOfFile(utf16('\ufeff-----BEGIN'))).toEqual(new TextEncoder().encode('-----BEGIN'));
  const binary = Uint8Array.of(0x30, 0x82, 0xff);
  expect(pemOfFile(binary)).toBe(binary);
});
