import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkHandlers } from '../../packages/core/src/consensus/multi-paxos/injection/injected-handlers.js';
import { Kind } from '../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import { builtInGauges, builtInKinds, gaugesDeclaredIn } from './plugin-names.js';

/** The names without the prefix. Plug-ins may use every other one, so this record never grows. */
const UNPREFIXED: Readonly<Record<'kinds' | 'gauges', readonly string[]>> = JSON.parse(
  readFileSync(new URL('unprefixed-names.json', import.meta.url), 'utf8'),
);

const takenFromPlugins = (names: readonly string[], released: readonly string[]): string[] =>
  names.filter((name) => !name.startsWith('synod:') && !released.includes(name));

test('a new kind, or a new public method of a role, starts with `synod:`', () => {
  expect(builtInKinds()).toEqual(expect.arrayContaining(['prepare', 'fastPropose', 'catchUpTimer']));
  expect(takenFromPlugins(builtInKinds(), UNPREFIXED.kinds)).toEqual([]);
});

test('a new gauge starts with `synod:`', () => {
  expect(builtInGauges()).toEqual(expect.arrayContaining(['phase', 'isDormant', 'isCopyingState', 'digests']));
  expect(takenFromPlugins(builtInGauges(), UNPREFIXED.gauges)).toEqual([]);
});

test('each form of declaring a gauge is checked', () => {
  const source = `
export interface Gauges extends StatusGauges<'inherited' | 'members'> {
  /** A comment: not a gauge. */
  backlog: number;
  'synod:syncMs': number;
}
export type AllGauges = GaugeSet<Gauges & { inline: number }>;`;
  expect(takenFromPlugins(gaugesDeclaredIn(source), UNPREFIXED.gauges)).toEqual(['backlog', 'inline', 'inherited']);
});

test("a plug-in's method may have the name of a new kind's constant", () => {
  const names = Object.entries(Kind).flatMap(([name, kind]) => (UNPREFIXED.kinds.includes(kind) ? [] : [name]));
  const handlers = Object.fromEntries([Kind.prepare, ...names].map((name) => [name, () => {}]));
  const self = { node: 'a', group: 'counters', role: 'acceptor' };
  expect(() => checkHandlers(handlers, new Set(Object.values(Kind)), self, 'audit/1')).not.toThrow();
});
