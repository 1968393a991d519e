import { expect, test } from 'vitest';
import { PAGES, textOf } from './blocks.js';

/** These sections run on Linux servers. */
const SERVER_SECTIONS = /^### Install the service$[\s\S]*?(?=^## )/m;
const CODE = /^```(\w*)\n([\s\S]*?)^```$|`([^`\n]+)`/gm;
const COMMAND =
  /^(\w+=\S+ +)*(node|npm|npx|curl|mkdir|cd|cp|openssl|docker|kubectl|helm|nats-server|redis-cli) |^(export|while|for|kill|umask|rm) /;

/** Syntax that fails or has another meaning in PowerShell 5 or 7. */
const POSIX_ONLY = {
  'a variable before a command': /^\w+=/,
  'a built-in of sh': /^(export|while|for|kill|umask) /,
  'an option of a command that PowerShell replaces': /^(mkdir|cp|rm) -/,
  'a chain of commands': /&&|\|\|/,
  'a pipe or a redirection': / [|<>] /,
  'a continued line': /\\$/,
  'an unquoted --, which PowerShell removes before it calls a script such as npm': / -- (?<=^np[mx] .*)/,
  'an unquoted list, which becomes an array': /^np[mx] .* [^\s"',]+,/,
};

const commandsOf = (page: string): readonly string[] =>
  [...textOf(page).replace(SERVER_SECTIONS, '').matchAll(CODE)]
    .flatMap(([, language, block, inline]) => (language === 'ts' ? [] : (inline ?? block!).split('\n')))
    .filter((line) => COMMAND.test(line))
    .map((line) => line.replace(/ +# .*/, ''));

test.each(Object.entries(POSIX_ONLY))('no command in the README or the guide has %s', (_, syntax) => {
  const commands = PAGES.filter((page) => page === 'README.md' || page.startsWith('docs/guide/')).flatMap(commandsOf);
  expect(commands).toContain('node --watch server.mts');
  expect(commands.filter((command) => syntax.test(command))).toEqual([]);
});
