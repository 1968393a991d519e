/**
 * The exported types of gauges and statuses accept any name, so the compiler checks only code that uses the closed types of `core/src/status`.
 * These tests search the sources for the usual ways around them.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from './checkout.js';

const PACKAGES = join(ROOT, 'packages');
const sources = readdirSync(PACKAGES)
  .flatMap((name) =>
    readdirSync(join(PACKAGES, name, 'src'), { recursive: true }).map((path) => `${name}/src/${path}`.replaceAll('\\', '/')),
  )
  .filter((path) => /\.tsx?$/.test(path) && !/\/index\.ts$/.test(path))
  .map((path) => ({ path, code: readFileSync(join(PACKAGES, path), 'utf8').replace(/^ *(\/?\*|\/\/).*|^import [^;]*;/gm, '') }))
  .filter(({ code }) => /gauges|status/i.test(code));
type Source = (typeof sources)[number];

/** These folders and files declare the open types, have them in an exported signature, or pass their values on. */
const BOUNDARY = [
  'core/src/actor/',
  'core/src/api/',
  'core/src/consensus/multi-paxos/acceptor/voting-state.ts',
  'core/src/consensus/multi-paxos/status/plugin-gauges.ts',
  'core/src/consensus/simulation-observer-types.ts',
  'core/src/node/composed-node.ts',
  'core/src/node/start-client.ts',
  'core/src/simulation/latency-types.ts',
  'core/src/status/',
  'core/src/threads/',
  'core/src/wiring/protocol.ts',
  'durable-actors/src/durable-actors.ts',
  'operator/src/metrics/catalogue.ts',
  'operator/src/readiness.ts',
  'operator/src/status/status.ts',
];

test.each([
  {
    rule: 'only the boundary names an open type',
    forbidden: /\b(GroupStatus|RoleGauges|Gauges|OperatorStatus|NodeStatus)\b(?!(\[|, )'(?!.*groups))/,
    appliesTo: ({ path }: Source) => !BOUNDARY.some((prefix) => path.startsWith(prefix)),
    examples: ['(status: GroupStatus) => status.admited', "(groups: NodeStatus['groups']) => groups.log?.admited"],
  },
  {
    rule: 'gauges get a closed type before they are used',
    forbidden:
      /\.gauges(\((\([^()]*\)|[^()])*\))?\??[.[]|\bgauges\b[^{}\n]*\}( = |: )\S*[cC]ontext|(const \w+|\}) = \S*context\.gauges|assign\(\S*gauges/,
    appliesTo: () => true,
    examples: [
      'this.context.gauges.savng = true',
      'system.gauges(addressOf(role)).savng',
      'const { gauges } = this.context',
      'const gauges = context.gauges',
      'Object.assign(context.gauges, { savng: true })',
    ],
  },
  {
    rule: 'the groups in the status of a node get a closed type before they are read',
    forbidden:
      /node\??\.status\(\)\.groups|\bgroups\b.*\} = \S*node\??\.status\(\)|const (\w+) = \S*node\??\.status\(\);[\s\S]*\b\1\??\.groups/,
    appliesTo: ({ code }: Source) => !/\bClosed(Group|Node)/.test(code),
    examples: ['node.status().groups.log?.admited', 'const { groups } = this.node.status()', 'const own = node.status(); own.groups'],
  },
  {
    rule: 'a status is built without unchecked conditional spreads',
    forbidden: /\.\.\.\([^{};]*(&&|\?)\s+\{/,
    appliesTo: ({ path }: Source) => /(gauges|(group|log|node|switch)-status|status\/status)\.ts$/.test(path),
    examples: ['({ ...(isNew && { isNwe: true }) })', '({ ...(isNew ? { isNwe: true } : {}) })'],
  },
])('$rule', ({ forbidden, appliesTo, examples }) => {
  for (const example of examples) expect(example).toMatch(forbidden);
  const checked = sources.filter(appliesTo);
  expect(checked.length).toBeGreaterThan(0);
  expect(checked.filter(({ code }) => forbidden.test(code)).map(({ path, code }) => `${path}: ${forbidden.exec(code)?.[0]}`)).toEqual([]);
});
