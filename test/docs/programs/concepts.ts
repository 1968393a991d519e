import { blocksOf } from '../blocks.js';
import type { Program } from '../program.js';
import { withoutRunNode } from '../snippets.js';

const [commandOutput, acceptorOutput] = blocksOf('docs/guide/actors.md')
  .filter(({ language }) => language === '')
  .map(({ code }) => code.trim().split('\n'));

export const CONCEPTS_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/guide/actors.md': [
    withoutRunNode(commandOutput),
    { before: 'export const observed: string[] = [];', replace: { 'console.log(': 'observed.push(' }, expected: acceptorOutput },
  ],
};
