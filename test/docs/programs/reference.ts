import type { Program } from '../program.js';
import { COUNTER } from '../snippets.js';

export const REFERENCE_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/options.md': [
    {
      before: `import { group, multiPaxos, state } from '@synod/core';\n${COUNTER}`,
      after: 'export const told = counters.name;',
      tells: 'counters',
    },
  ],
};
