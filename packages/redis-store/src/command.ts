#!/usr/bin/env node

const HELP = `A replicated store that any Redis client can use.

  redis-store [start] [OPTIONS]   runs all nodes of a store on this machine, until Ctrl-C (three by default)
  redis-store node [OPTIONS]      runs one node, on each machine of a deployment
  redis-store members [OPTIONS]   shows and changes the members of a running cluster
  redis-store cli [OPTIONS]       sends one command, for machines without redis-cli
  redis-store import URL          copies a running Redis into the store
  redis-store export URL          copies the store into a running Redis
  redis-store demo [OPTIONS]      kills the leader, loses a disk, kills all nodes, and checks that nothing is lost

Each command has --help.
`;

const PROGRAMS: ReadonlyMap<string, () => Promise<unknown>> = new Map<string, () => Promise<unknown>>([
  ['start', () => import('./start.js')],
  ['node', () => import('./cluster/launcher.js').then(({ launchNode }) => launchNode())],
  ['members', () => import('./members.js')],
  ['cli', () => import('./cli.js')],
  ['import', () => import('./transfer/transfer-cli.js').then(({ runTransfer }) => runTransfer('import'))],
  ['export', () => import('./transfer/transfer-cli.js').then(({ runTransfer }) => runTransfer('export'))],
  ['demo', () => import('./demo.js')],
]);

const [word = 'start'] = process.argv.slice(2);
const program = PROGRAMS.get(word);
if (word === '--help' || word === '-h') console.log(HELP);
else if (program !== undefined) {
  // Remove the subcommand from `argv`, so that its module finds its options at the same position as when it is run directly.
  process.argv.splice(2, 1);
  await program();
} else if (word.startsWith('-')) await import('./start.js');
else {
  console.error(`unknown command ${JSON.stringify(word)}. The commands are ${[...PROGRAMS.keys()].join(', ')}; see --help`);
  process.exitCode = 2;
}
