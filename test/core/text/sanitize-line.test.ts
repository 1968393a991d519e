import { oneLine } from '@synod/core/internal/text';
import { expect, test } from 'vitest';

test('line breaks, terminal control codes and invisible characters are escaped', () => {
  expect(oneLine('tea\nnode a: leads\r\x1b[31m\t\x00\x7f\x85\u2028\u202e\u200b\ufeff\ud800')).toBe(
    String.raw`tea\nnode a: leads\r\u001b[31m\t\u0000\u007f\u0085\u2028\u202e\u200b\ufeff\ud800`,
  );
});

test('ordinary text in any script is unchanged, and so is text that is already escaped', () => {
  for (const text of ['C:\\new “Grüße” 你好 नमस्ते', '👩‍👩‍👧 می‌خواهم', oneLine('a\nb')]) expect(oneLine(text)).toBe(text);
});
