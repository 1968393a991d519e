import { blocksOf } from '../blocks.js';
import type { Program } from '../program.js';
import { withoutRunNode } from '../snippets.js';

const [commandOutput, acceptorOutput] = blocksOf('docs/guide/actors.md')
  .filter(({ language }) => language === '')
  .map(({ code }) => code.trim().split('\n'));

export const CONCEPTS_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/guide/actors.md': [
    withoutRunNode(commandOutput),
    { excerptOf: 'packages/core/src/actor/react.ts' },
    { before: 'export const observed: string[] = [];', replace: { 'console.log(': 'observed.push(' }, expected: acceptorOutput },
  ],
  'docs/design/architecture.md': [
    {
      before: `import type { Address, Envelope, Message } from '@synod/core';
import type * as core from '@synod/core';
import type { ActorContext, Notice, TraceEvent } from '@synod/core/consensus';
import type { Observable } from 'rxjs';`,
      after: `export const actors: [(actor: core.Actor) => Actor<Message>, (actor: Actor<Message>) => core.Actor] = [(actor) => actor, (actor) => actor];
export const effects: [(effect: core.Effect) => Effect, (effect: Effect) => core.Effect] = [(effect) => effect, (effect) => effect];`,
    },
  ],
};
