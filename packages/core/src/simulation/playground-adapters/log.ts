import { map, type Observable } from 'rxjs';
import { multiPaxosPhrases } from '../../consensus/multi-paxos/messages/phrases.js';
import { multiPaxos } from '../../consensus/multi-paxos/protocol.js';
import { quorums } from '../../consensus/quorums/part.js';
import { type Group, group, type ProtocolPart, type ReplicatesStateMachine, state } from '../../wiring/group.js';
import { multiPaxosInvariants } from '../invariants/multi-paxos/index.js';
import { slotsIn } from './entries.js';
import type { ProtocolAdapter, Staged } from './protocol-adapter.js';

/** The playground's state machine: a list of the proposed strings, in log order. */
export const textLog = () =>
  state({
    initial: { texts: [] as string[] },
    apply: (value, text: string) => value.texts.push(text),
    read: ({ texts }) => texts,
  });

/** Adapts a group that replicates strings for the playground. `tell` formats the result shown to the caller. */
export const stagedLog = (
  log: Group<{ submit$(text: string): Observable<number> }>,
  tell = (text: string, place: number): string => `${text} is number ${place}`,
): Staged => ({
  group: log,
  propose: (node, text) =>
    node
      .of(log)
      .submit$(text)
      .pipe(map((place) => tell(text, place))),
});

/** Builds the playground adapter for a protocol that replicates a log. */
export const logStage = (
  about: Pick<ProtocolAdapter, 'name' | 'title' | 'place' | 'phrasebook' | 'changesMembers'>,
  protocol: () => ProtocolPart<ReplicatesStateMachine>,
  invariants: ProtocolAdapter['invariants'],
): ProtocolAdapter => ({
  ...about,
  cell: 'slot',
  cellsIn: slotsIn,
  invariants,
  stage: (rule) => {
    const log = group('log', protocol(), textLog(), ...(rule === undefined ? [] : [quorums(rule)]));
    return stagedLog(log);
  },
});

/** The playground adapter for Multi-Paxos. */
export const multiPaxosStage: ProtocolAdapter = logStage(
  { name: 'multi-paxos', title: 'Multi-Paxos', place: 2, phrasebook: multiPaxosPhrases, changesMembers: true },
  () => multiPaxos(),
  (topology, rule) => multiPaxosInvariants({ topology, changing: true, ...(rule && { quorums: rule }) }),
);
