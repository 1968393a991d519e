export const DIMENSIONS = {
  protocol: ['multiPaxos', 'fastPaxos', 'epaxos', 'speculativePaxos'],
  storage: ['file', 'level', 'memory'],
  state: ['memory', 'disk'],
  threads: [false, true],
  encryption: [false, true],
  groups: ['one', 'several'],
  nodes: [3, 5],
} as const;

/** One value of each dimension. */
export type Row = { readonly [Name in keyof typeof DIMENSIONS]: (typeof DIMENSIONS)[Name][number] };

const row = (...[protocol, storage, state, threads, encryption, groups, nodes]: Values): Row => ({
  protocol,
  storage,
  state,
  threads,
  encryption,
  groups,
  nodes,
});
type Values = [Row['protocol'], Row['storage'], Row['state'], Row['threads'], Row['encryption'], Row['groups'], Row['nodes']];

/** Every pair of values that can run at all occurs in one of these rows. */
export const ROWS: readonly Row[] = [
  row('multiPaxos', 'file', 'disk', true, false, 'one', 3),
  row('epaxos', 'memory', 'memory', false, true, 'one', 3),
  row('multiPaxos', 'level', 'memory', false, true, 'several', 5),
  row('multiPaxos', 'memory', 'disk', true, true, 'several', 3),
  row('fastPaxos', 'file', 'memory', true, true, 'several', 3),
  row('fastPaxos', 'level', 'memory', true, false, 'one', 3),
  row('fastPaxos', 'memory', 'disk', false, false, 'one', 5),
  row('epaxos', 'file', 'disk', true, false, 'several', 3),
  row('epaxos', 'level', 'memory', false, false, 'one', 5),
  row('speculativePaxos', 'file', 'memory', false, false, 'one', 5),
  row('speculativePaxos', 'level', 'memory', true, true, 'one', 5),
  row('speculativePaxos', 'memory', 'memory', false, false, 'several', 3),
];

/** The remedy in the message with which a node of this row must refuse to start; undefined if it must run. */
export const refusalOf = ({ protocol, storage, state, encryption }: Row): string | undefined => {
  if (state === 'memory') return undefined;
  if (storage === 'level' || (storage === 'file' && encryption)) return 'Use fileStorage';
  return protocol === 'speculativePaxos' ? 'Use multiPaxos()' : undefined;
};

export const ALL_COMBINATIONS = Object.entries(DIMENSIONS).reduce<readonly object[]>(
  (rows, [name, values]) => rows.flatMap((each) => values.map((value) => ({ ...each, [name]: value }))),
  [{}],
) as readonly Row[];

export const pairsOf = (each: Row): readonly string[] => {
  const values = Object.entries(each).map(([name, value]) => `${name}=${value}`);
  return values.flatMap((one, i) => values.slice(i + 1).map((other) => `${one} ${other}`));
};

export const titleOf = ({ protocol, storage, state, threads, encryption, groups, nodes }: Row): string =>
  `${protocol}, ${encryption ? 'encrypted ' : ''}${storage} storage, state ${state}, ${groups} group(s), ${nodes} nodes${threads ? ', threads' : ''}`;
