import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const SOURCES = join(import.meta.dirname, '../../../packages/core/src');
const EXECUTION_FORMATS = /\b((EXACT|TRACKED|COMPLETE_CHECKSUM|THROWN_RESULT)_FORMAT|isLegacyFormat)\b/;

test('only the format rules and the legacy folders test an execution format', () => {
  const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).map((file) => file.replaceAll('\\', '/'));
  const current = files.filter((file) => file.endsWith('.ts') && !/(^|\/)(legacy|simulation)\//.test(file));
  const mentions = current.filter((file) => EXECUTION_FORMATS.test(readFileSync(join(SOURCES, file), 'utf8')));
  // These files define and export the constants and their predicates.
  expect(mentions.sort()).toEqual(['internal/index.ts', 'replication/format-rules.ts', 'replication/log/entry.ts']);
});
