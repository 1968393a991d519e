import type { Group, Node } from '@synod/core';
import type { Coverage, Host, NodeParts, Observer } from '@synod/core/simulation';
import type { Phrasebook } from '@synod/core/tracing';
import { registerPhrases } from '../../../packages/core/dist/consensus/register/transcript-templates.js';
import { registerCoverage } from '../../../packages/core/dist/simulation/invariants/register/index.js';
import type { Changeable } from './changing-members.js';

/** The logs that decide the membership of the registers, one per incarnation of a node. */
export class MembershipLogs {
  readonly #groups = new Map<string, Group<Changeable>>();

  constructor(private readonly create: () => Group<Changeable>) {}

  of({ id }: NodeParts): Group<Changeable> {
    const group = this.create();
    this.#groups.set(id, group);
    return group;
  }

  clientOn({ id, node }: Host): Changeable {
    return (node as Node).of(this.#groups.get(id) as Group<Changeable>);
  }
}

/** The transcript phrases for registers. Messages of the membership log have no key, and are shown by kind only. */
export const phrasesBeside = (): Phrasebook => {
  const ofRegisters = (phrases: Phrasebook['messages'] = {}): NonNullable<Phrasebook['messages']> =>
    Object.fromEntries(
      Object.entries(phrases).map(([name, phrase]) => [
        name,
        typeof phrase === 'function' ? (fields) => ('key' in fields || 'keys' in fields ? phrase(fields) : `${name} in the log`) : phrase,
      ]),
    );
  return { messages: ofRegisters(registerPhrases.messages), events: ofRegisters(registerPhrases.events) };
};

/** Trace events of the membership log have no key. */
const keyed = (observer: Observer): Observer => ({
  traces: observer.traces ?? [],
  traced: (node, event) => {
    if ('key' in event || event.event === 'ignore') observer.traced?.(node, event);
  },
});

/** The coverage of registers, including the migration of their state to new members. */
export const coverageBeside = (): readonly Coverage[] =>
  [...registerCoverage(), newTerm].map((one) => ({ ...one, watch: (seen) => keyed(one.watch(seen)) }));

const newTerm: Coverage = {
  name: 'new term',
  watch: (seen) => ({
    traces: ['propose'],
    traced: (_node, event) => {
      if ((event as unknown as { readonly ballot: { readonly round: number } }).ballot.round > 2 ** 41) seen();
    },
  }),
};
