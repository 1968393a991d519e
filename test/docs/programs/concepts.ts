import type { Program } from '../program.js';

export const CONCEPTS_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/actors.md': [
    {
      before: 'export const observed: unknown[] = [];',
      replace: { 'console.log(effect)': 'observed.push(effect)' },
      expected: [
        { effect: 'persist', record: Uint8Array.of(2) },
        { effect: 'send', to: 'a', message: { kind: 'promise' } },
        { effect: 'send', to: 'b', message: { kind: 'reject' } },
      ],
    },
  ],
  'docs/architecture.md': [
    {
      before: `import type { Address, Envelope, Message, Notice, TraceEvent } from '@synod/core';
import type * as core from '@synod/core';
import type { ActorContext } from '@synod/core/consensus';
import type { Observable } from 'rxjs';`,
      after: `export const actors: [(actor: core.Actor) => Actor<Message>, (actor: Actor<Message>) => core.Actor] = [(actor) => actor, (actor) => actor];
export const effects: [(effect: core.Effect) => Effect, (effect: Effect) => core.Effect] = [(effect) => effect, (effect) => effect];`,
    },
  ],
};
