import { expect, test } from 'vitest';
import { StatementSplitter } from '../../../../packages/operator/src/command/sqlite/statement-splitter.js';

const split = (script: string): readonly string[] => {
  const splitter = new StatementSplitter();
  return [...script.split('\n').flatMap((line) => splitter.add(line)), ...splitter.flush()].map(({ sql }) => sql);
};

test.each([
  ['SELECT 1', 'SELECT\n2'],
  ["SELECT 'a;\nb'';\n', \"c;\", `d;`, [e;]", "SELECT ''"],
  ["SELECT 1 -- it's; a comment\n+ 2", 'SELECT /* one;\ntwo */ 3 /*/ ; */'],
  ['create /* a */ trigger t after insert on a begin\nselect case when 1 then 2 end;\nselect 3;\nend', 'SELECT 4'],
  ['SELECT 1 -- a\r;\n+ 2', "SELECT 'a\n;\n/*\n' /* b\n;\n*/"],
  ['CREATE TABLE "trigger" (a)', 'CREATE TABLE triggers (a)', 'END'],
])('the shell splits a script at the semicolons after %j', (...statements) => {
  expect(split(statements.join(';'))).toEqual(statements);
  expect(split(`;\n${statements.join(';;\n')}; -- the end`)).toEqual(statements);
});

test('an unclosed quote extends to the end of the script', () => {
  expect(split("SELECT 'a;\nDELETE FROM t;")).toEqual(["SELECT 'a;\nDELETE FROM t;"]);
});

test('comments between statements do not count towards the next one', () => {
  expect(split('-- one\n/* two\n*/\nSELECT 1')).toEqual(['SELECT 1']);
});
