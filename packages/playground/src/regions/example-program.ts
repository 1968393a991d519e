import type { Choice } from './counter-group.js';
import { optionsOf } from './protocol-options.js';

const PACKAGES = {
  multiPaxos: 'synod',
  fastPaxos: 'synod/fast-paxos',
  epaxos: 'synod/epaxos',
  speculativePaxos: 'synod/speculative-paxos',
} as const;

const list = (names: readonly string[]): string => `[${names.map((name) => `'${name}'`).join(', ')}]`;
const literal = (value: unknown): string =>
  typeof value === 'object' && value !== null
    ? `{ ${Object.entries(value)
        .map(([name, each]) => `${name}: ${literal(each)}`)
        .join(', ')} }`
    : String(value);
const indented = (lines: readonly string[]): string => lines.map((line) => `  ${line}`).join('\n');

/**
 * Returns the protocol-specific parts of the generated example program: the source lines of the arguments of its `group(…)` call after the
 * name, and the module to import each identifier from.
 */
const partsOf = (choice: Choice): { readonly lines: readonly string[]; readonly imported: Readonly<Record<string, string>> } => {
  const imported = { [choice.protocol]: PACKAGES[choice.protocol] };
  const raised = optionsOf(choice);
  const options = Object.keys(raised).length === 0 ? [] : [literal(raised)];
  const call = (...args: readonly string[]): string => `${choice.protocol}(${[...args, ...options].join(', ')}),`;
  switch (choice.protocol) {
    case 'epaxos':
      return {
        lines: [
          '// These functions return the key that a command or query accesses.',
          call('counter', '{ command: (key) => key, query: (key) => key }'),
        ],
        imported,
      };
    case 'speculativePaxos':
      return { lines: [call('counter')], imported };
  }
  const { leaders } = choice;
  const quorums = 'quorums' in choice ? choice.quorums : undefined;
  return {
    lines: [
      call(),
      'counter,',
      ...(leaders ? ['// Elections prefer these nodes as the leader, in this order.', `election(() => ${list(leaders)}),`] : []),
      ...(quorums ? [`quorums(counts({ phase1: ${quorums.phase1}, phase2: ${quorums.phase2} })),`] : []),
    ],
    imported: {
      ...imported,
      ...(leaders && { election: 'synod/core/multi-paxos' }),
      ...(quorums && { counts: 'synod', quorums: 'synod' }),
    },
  };
};

const howToRun = (
  nodes: readonly string[],
): string => `// Enter your hosts above, save this file as main.mjs in a project that has installed synod,
// and run it in each region with that region's name, as in: node main.mjs ${nodes[0]}`;

const overTcp = (nodes: readonly string[]): string => `const peers = {
${indented(nodes.map((node) => `'${node}': '${node}.example.org:7101',`))}
};

${howToRun(nodes)}
// Give all nodes the same SYNOD_SECRET, such as the output of: openssl rand -hex 32
const node = await startNode(
  { self: process.argv[2], cluster: colocated(Object.keys(peers)) },
  tcpTransport({ listen: '0.0.0.0:7101', peers }),`;

const overNats = (nodes: readonly string[]): string => `const servers = ${list(nodes.map((node) => `nats://${node}.example.org:4222`))};

${howToRun(nodes)}
// The servers need TLS and a login.
const node = await startNode(
  { self: process.argv[2], name: 'counters', cluster: colocated(${list(nodes)}) },
  natsTransport({ servers, token: process.env.NATS_TOKEN }),`;

/** Generates the source of the program that each node runs to replicate counters with the configuration `choice`. */
export const programFor = (choice: Choice, nodes: readonly string[]): string => {
  const parts = partsOf(choice);
  const isOverNats = choice.protocol === 'speculativePaxos';
  const imported: Readonly<Record<string, string>> = {
    ...{ colocated: 'synod', group: 'synod', startNode: 'synod', state: 'synod' },
    ...parts.imported,
    fileStorage: 'synod/storage-file',
    ...(isOverNats ? { natsTransport: 'synod/transport-nats' } : { tcpTransport: 'synod/transport-tcp' }),
  };
  const namesOf = (module: string): string =>
    Object.keys(imported)
      .filter((name) => imported[name] === module)
      .sort()
      .join(', ');
  return `${[...new Set(Object.values(imported))].map((module) => `import { ${namesOf(module)} } from '${module}';`).join('\n')}

// The replicated state: one counter per key.
const counter = state({
  initial: {},
  apply: (all, key) => (all[key] = (all[key] ?? 0) + 1),
  read: (all, key) => all[key] ?? 0,
});
const counters = group(
  'counters',
${indented(parts.lines)}
);

${isOverNats ? overNats(nodes) : overTcp(nodes)}
  fileStorage({ directory: './data' }),
  counters,
);
console.log(await node.of(counters).submit('apples'));
`;
};
