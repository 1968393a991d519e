import { allFaults } from '@synod/core/simulation';
import { subjectOf } from './campaign.js';
import { MUTANTS } from './mutants/index.js';
import { BUILT_IN } from './mutation/report.js';
import { ABOUT } from './protocol-descriptions.js';
import { PROTOCOLS } from './protocols.js';

/** Returns the output of `--list`. */
export const listing = (): string => {
  const protocols = Object.keys(PROTOCOLS).flatMap((protocol) => {
    const { invariants, coverage = [], model, overload } = subjectOf(protocol, 3);
    return [
      `protocol ${protocol}: ${ABOUT[protocol]}`,
      ...section('invariants', [
        ...invariants.map(({ name }) => name),
        ...(model === undefined ? [] : ['Linearizable']),
        ...BUILT_IN,
        ...(overload ? ['RecoversUnderLoad'] : []),
      ]),
      ...section(
        'coverage',
        coverage.map(({ name }) => name),
      ),
    ];
  });
  const faults = allFaults.map(({ name, kind }) => `${kind.padEnd(8)} ${name}`);
  const mutants = MUTANTS.map(({ name, breaks }) => `${name.padEnd(40)} ${breaks}`);
  return [...protocols, 'faults', ...faults.map(indented), 'mutants, and the rule that each breaks', ...mutants.map(indented)].join('\n');
};

const section = (title: string, names: readonly string[]): readonly string[] => [`  ${title}`, ...names.map((name) => `    ${name}`)];

const indented = (line: string): string => `  ${line}`;
