import { group, msgpack, stateMachine } from '@synod/core';
import { type ProtocolAdapter, type Reading, stagedLog, summarizeCommand } from '@synod/core/internal/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import type { Command } from '../command.js';
import type { SpeculativeEvent } from '../events.js';
import { speculativePaxosInvariants } from '../invariants/index.js';
import { speculativePaxos } from '../protocol.js';
import { phrasesWith, speculativePaxosPhrases } from '../transcript-templates.js';
import { leaderOf, placementOf, quorumSizes } from '../view-quorums.js';

const textOf = ({ type, payloads }: Command): string => (type === 'command' ? payloads.map(summarizeCommand).join(', ') : type);

/**
 * The playground's state machine: an ordered list of strings. It is not built with the `state` helper, whose format upgrade command would
 * occupy the first log slot of every lesson.
 */
const texts = () =>
  stateMachine(() => {
    const codec = msgpack<string[]>();
    let all: string[] = [];
    return {
      apply: (text: string) => all.push(text),
      query: () => all,
      snapshot: () => [codec.encode(all)],
      restore: ([chunk]: Iterable<Uint8Array>) => {
        all = codec.decode(chunk as Uint8Array);
      },
    };
  });

interface WithCommands {
  readonly slot?: number;
  readonly command?: Command;
  readonly from?: number;
  readonly commands?: readonly Command[];
}

/** Messages to hide as routine, because leaders continually poll the progress of the other replicas. */
const ROUTINE = ['sync', 'synced'];

const phrases = phrasesWith(textOf);

const among = (nodes: readonly string[]): Reading => {
  const placement = placementOf({ playing: () => nodes });
  return {
    phrasebook: { ...phrases, routine: { ...phrases.routine, messages: [...(phrases.routine?.messages ?? []), ...ROUTINE] } },
    cellsIn: (event) => {
      const { slot, command, from = slot, commands = command && [command] } = event as WithCommands;
      if (from === undefined || commands === undefined) return [];
      return commands.map((each, i) => ({ at: String(from + i), text: textOf(each), note: '' }));
    },
    stepsIn: (traced) => {
      const event = traced as TracedEvent & SpeculativeEvent;
      const as = (step: string, more: object = {}): TracedEvent => ({ ...traced, ...more, event: step });
      if (event.event === 'choose') return [as('apply')];
      if (event.event === 'install') return [as('install', { next: event.length })];
      if (event.event === 'promise' || event.event === 'stand')
        return [as(event.event, { ballot: { round: event.view, node: leaderOf(placement, event.view) } })];
      if (event.event !== 'execute' && event.event !== 'enter') return [traced];
      const leader = leaderOf(placement, event.view);
      const ballot = { round: event.view, node: leader, step: event.order === 'network' ? -1 : 0 };
      // The playground shows an acceptor's speculative execution of a command as two steps: a vote for the command, and the execution.
      const steps = [as('vote alone', { ballot }), as('speculate')];
      return event.event === 'execute'
        ? steps
        : [...steps, as(event.order === 'leader' && leader === event.node ? 'lead' : 'steps down', { ballot })];
    },
  };
};

export const speculativePaxosStage: ProtocolAdapter = {
  name: 'speculative-paxos',
  title: 'Speculative Paxos',
  place: 6,
  phrasebook: speculativePaxosPhrases,
  cell: 'slot',
  idle: 'executes at once',
  cellsIn: () => [],
  among,
  fixedQuorums: (nodes) => {
    const { fast, majority: votes } = quorumSizes(nodes);
    return {
      votes,
      fast,
      told: `${fast} of ${nodes} choose commands by executing them in the same order; ${votes} are enough if a leader sets the order`,
    };
  },
  invariants: () => speculativePaxosInvariants,
  stage: () => stagedLog(group('texts', speculativePaxos(texts()))),
};
