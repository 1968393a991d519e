import { expect, test } from 'vitest';
import { CALL_ERROR_CODES } from '../../packages/core/src/replication/call-error-codes.js';
import { textOf } from './blocks.js';
import { listed, namesInSources } from './names.js';

/** The codes in the first column of every table. */
const onThePage = listed(
  ...[...textOf('docs/reference/errors.md').matchAll(/^\| (`[^|]+) \|/gm)].flatMap(([, cell = '']) =>
    [...cell.matchAll(/`(\w+)`/g)].map(([, code]) => code as string),
  ),
);

test('the page names every code of an error that is thrown, and no other', () => {
  const thrown = namesInSources(/(?:new \w*Error\(|\bsuper\(|\brefuse\(|code: )\s*'([A-Z]+(?:_[A-Z]+)*)'/g, '', [
    // These print messages for users, and have no codes for programs.
    'packages/redis-store/',
    'packages/operator/src/command/',
    'packages/operator/src/diagnosis/',
    'packages/operator/src/view/',
    'packages/playground/',
  ]);
  const others = ['DAMAGED_LOG', 'DAMAGED_CHECKPOINT', 'NO_LOCK', 'BAD_RANGE'];
  // A system error, SQLite's own result codes, and an error that never leaves its package.
  const foreign = ['ENOSPC', 'SQLITE_CORRUPT', 'SQLITE_INTERRUPT', 'SQLITE_MISUSE', 'TLS'];
  expect(onThePage).toEqual(listed(...thrown, ...others).filter((code) => !foreign.includes(code)));
});

test('the page names every code in CALL_ERROR_CODES', () => {
  expect(onThePage).toEqual(expect.arrayContaining([...CALL_ERROR_CODES]));
});
