import { textOfFile } from '@synod/core/internal/text';
import { pemOfFile } from '@synod/core/text';
import { expect, test } from 'vitest';

const TEXT = '{ "drink": "Käse, 茶" }\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

test.each<[string, Uint8Array]>([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a BOM', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16LE with a BOM', utf16(`\ufeff${TEXT}`)],
  ['UTF-16BE with a BOM', utf16(`\ufeff${TEXT}`).swap16()],
])('a file in %s is decoded', (_, bytes) => {
  expect(textOfFile(bytes)).toBe(TEXT);
});

test('short and empty files are decoded', () => {
  expect(['', 'a', 'ab'].map((text) => textOfFile(Buffer.from(text)))).toEqual(['', 'a', 'ab']);
});

test.each([
  ['Latin-1', Buffer.from('Käse', 'latin1')],
  ['UTF-16 without a BOM', utf16('secret')],
])('a file in %s is refused', (_, bytes) => {
  expect(() => textOfFile(bytes)).toThrow(
    expect.objectContaining({ code: 'NOT_TEXT', message: 'it is not valid UTF-8 text. Save it as UTF-8' }),
  );
});

test('a PEM file is converted to UTF-8 without a BOM, and to LF', () => {
  expect(pemOfFile(utf16('\ufeff-----BEGIN\ra\r\n'))).toEqual(new TextEncoder().encode('-----BEGIN\na\n'));
});
