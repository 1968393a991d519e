import { map } from 'rxjs';
import { quorums } from '../../consensus/quorums/quorum-module.js';
import { synod } from '../../consensus/synod/protocol.js';
import { describeTraceValue, synodPhrases } from '../../consensus/synod/transcript-templates.js';
import { msgpack } from '../../replication/codec.js';
import { group } from '../../wiring/group.js';
import { synodInvariants } from '../invariants/synod/index.js';
import { slotsIn } from './entry-summaries.js';
import type { ProtocolAdapter } from './protocol-adapter.js';

const texts = msgpack<string>();

export const synodStage: ProtocolAdapter = {
  name: 'synod',
  title: 'The Synod: one decision',
  place: 1,
  phrasebook: synodPhrases,
  called: (text) => describeTraceValue(texts.encode(text)),
  cell: 'decision',
  // Override the playground's node labels "follower" and "leads": single-decree Paxos has no leader to follow, and a proposer is done once
  // the value is learned.
  idle: '',
  leads: 'proposes',
  stepsIn: (event) => (event.event === 'apply' || event.event === 'choose' ? [event, { ...event, event: 'steps down' }] : [event]),
  cellsIn: (event) => slotsIn(event, ({ payload }) => texts.decode(payload)).map(({ text }) => ({ at: 'value', text })),
  invariants: (topology, rule) => synodInvariants({ topology, ...(rule && { quorums: rule }) }),
  stage: (rule) => {
    const decree = group('decree', synod<string>(), ...(rule === undefined ? [] : [quorums(rule)]));
    return {
      group: decree,
      propose: (node, text) =>
        node
          .of(decree)
          .propose$(text, { deadline: 60_000 })
          .pipe(map((value) => `${value} is decided`)),
    };
  },
};
