import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { LEADER_ROUTES } from '../../../../../packages/core/src/consensus/multi-paxos/leader/leader-routes.js';
import { LEARNER_ROUTES } from '../../../../../packages/core/src/consensus/multi-paxos/learner/learner-routes.js';
import { Kind } from '../../../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';

const FOLDER = new URL('../../../../../packages/core/src/consensus/multi-paxos/', import.meta.url);
const textOf = (path: string): string => readFileSync(new URL(path, FOLDER), 'utf8');

const DECLARATION = /^export (?:interface|type) (\w+)(?:[^{;]*\{\s*readonly kind: | = KindOnly<)'([\w:]+)'/gm;

/** The name of each kind's constant, with the capital letter that its type and its handler have. */
const NAMES = new Map<string, string>(Object.entries(Kind).map(([name, kind]) => [kind, name.charAt(0).toUpperCase() + name.slice(1)]));

test('no kind has two constants', () => {
  expect(NAMES.size).toBe(Object.keys(Kind).length);
});

test('the constant of each message is named after its type', () => {
  const declared = readdirSync(new URL('messages', FOLDER)).flatMap((file) => [...textOf(`messages/${file}`).matchAll(DECLARATION)]);
  expect(declared.length).toBeGreaterThan(100);
  const misnamed = declared.filter(([, type, kind = '']) => NAMES.get(kind) !== type).map(([, type]) => type);
  // JavaScript has taken the name `Promise`.
  expect(misnamed).toEqual(['Promise1b']);
});

test.each([
  ['leader', LEADER_ROUTES],
  ['learner', LEARNER_ROUTES],
])('each route of the %s calls only handlers that are named after its message', (_, table) => {
  const calls = Object.entries(table).flatMap(([kind, route]) =>
    [...String(route).matchAll(/\.(\w+)\(/g)].map(([, name]) => ({ kind, name })),
  );
  expect(calls.length).toBeGreaterThan(50);
  expect(calls.filter(({ kind, name }) => name !== `on${NAMES.get(kind)}`)).toEqual([]);
});

test.each(['acceptor/acceptor.ts', 'proposer/proposer.ts'])('each handler in %s is declared under the name of its message', (file) => {
  const methods = [...textOf(file).matchAll(/^ {2}(?:\[Kind\.)?(\w+)\]?\(.*\): void \{$/gm)].map(([, name = '']) => name);
  expect(methods.filter((name) => !(name in Kind))).toEqual(file.startsWith('acceptor') ? ['start'] : []);
});

test('the comment of a kind names the file that handles it', () => {
  const links = [...textOf('messages/kinds.ts').matchAll(/^ {2}(\w+): .* in \.\.\/(.+)$/gm)];
  expect(links.length).toBeGreaterThan(15);
  const isHandled = (file: string, name: string): boolean =>
    new RegExp(`^ {2}(\\[Kind\\.${name}\\]|${name}\\()|kind === Kind\\.${name}\\)`, 'm').test(textOf(file));
  expect(links.filter(([, name = '', file = '']) => !isHandled(file, name)).map(([, name]) => name)).toEqual([]);
});
