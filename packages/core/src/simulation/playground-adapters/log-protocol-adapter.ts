import type { ContainerModule } from 'inversify';
import { map, type Observable } from 'rxjs';
import { quorums } from '../../consensus/quorums/quorum-module.js';
import { type Group, group, type ProtocolPart, type ReplicatesStateMachine, state } from '../../wiring/group.js';
import { slotsIn } from './entry-summaries.js';
import type { ProtocolAdapter, Staged } from './protocol-adapter.js';

/** Creates the state machine that log protocols replicate in the playground: a list of the strings that users proposed, in log order. */
export const textLog = () =>
  state({
    initial: { texts: [] as string[] },
    apply: (value, text: string) => value.texts.push(text),
    read: ({ texts }) => texts,
  });

/**
 * Wraps a group that replicates a log of strings, so that playground users can propose to it. `format` builds the reply shown to the user
 * from the string and the state machine's result.
 */
export const stagedLog = (
  log: Group<{ submit$(text: string): Observable<number> }>,
  format: (text: string, result: number) => string = (text) => `${text} is executed`,
): Staged => ({
  group: log,
  propose: (node, text) =>
    node
      .of(log)
      .submit$(text)
      .pipe(map((result) => format(text, result))),
});

export const logStage = (
  about: Pick<ProtocolAdapter, 'name' | 'title' | 'place' | 'phrasebook' | 'changesMembers'>,
  protocol: () => ProtocolPart<ReplicatesStateMachine>,
  invariants: ProtocolAdapter['invariants'],
  parts: readonly ContainerModule[] = [],
): ProtocolAdapter => ({
  ...about,
  cell: 'slot',
  cellsIn: slotsIn,
  invariants,
  stage: (rule) => {
    const log = group('log', protocol(), textLog(), ...parts, ...(rule === undefined ? [] : [quorums(rule)]));
    return stagedLog(log);
  },
});
