import { group, msgpack, stateMachine } from '@synod/core';
import { type Cell, type ProtocolAdapter, type Reading, stagedLog, summarizeCommand } from '@synod/core/internal/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { OWNERS_BALLOT } from '../ballots.js';
import type { Command } from '../command.js';
import type { EPaxosEvent } from '../events.js';
import { indexOf, ownerOf, type Prefixes } from '../instance-numbering.js';
import { epaxosInvariants } from '../invariants/index.js';
import type { Status } from '../messages.js';
import { fastQuorumOf, majorityOf } from '../placement.js';
import { epaxos } from '../protocol.js';
import { epaxosPhrases, phrasesWith } from '../transcript-templates.js';

/** Returns a command's key, which is its first word. Commands with the same first word interfere. */
const keyOf = (text: string): string => text.split(' ', 1)[0] as string;

/** Matches arithmetic commands such as `n + 5` and `n × 2`, whose order affects the result. */
const SUM = /^\S+ ([+×]) (\d{1,6})$/;

/** Evaluates the arithmetic commands in order, starting from 0. */
const sumOf = (texts: readonly string[]): number =>
  texts.reduce((sum, text) => {
    const [, sign, by] = SUM.exec(text) ?? [];
    return sign === undefined ? sum : sign === '+' ? sum + Number(by) : sum * Number(by);
  }, 0);

/**
 * The playground's state machine: an ordered list of strings for each first word of a command. A command returns its position in that list,
 * or the result of its arithmetic. It is not defined with `state`, because the automatic format upgrade of such machines would occupy the
 * first instances of every lesson.
 */
const listsMachine = () =>
  stateMachine(() => {
    const codec = msgpack<Record<string, string[]>>();
    let value: Record<string, string[]> = {};
    return {
      apply: (text: string) => {
        const key = keyOf(text);
        value[key] ??= [];
        const place = value[key].push(text);
        return SUM.test(text) ? sumOf(value[key]) : place;
      },
      query: () => value,
      snapshot: () => [codec.encode(value)],
      restore: ([chunk]: Iterable<Uint8Array>) => {
        value = codec.decode(chunk as Uint8Array);
      },
    };
  });

const textOf = ({ type, payloads }: Command): string => (type === 'command' ? payloads.map(summarizeCommand).join(', ') : type);

/** Returns true for a pre-accept vote, which is cast before the command's dependencies are final. */
const isFast = (status: Status): boolean => status === 'pre-accepted';

/** Returns the trace adapter for the given nodes. It names instances after their owners: b.1 is the first instance of node b. */
const among = (nodes: readonly string[]): Reading => {
  const members = [...nodes].sort();
  const nameOf = (instance: number): string => `${members[ownerOf(instance, members.length)]}.${indexOf(instance, members.length) + 1}`;
  const after = (dependencies: Prefixes): string =>
    dependencies.flatMap((count, owner) => (count > 0 ? [`${members[owner]}.${count}`] : [])).join(' ') || 'nothing';
  return {
    phrasebook: phrasesWith({ command: textOf, instance: nameOf, after }),
    cellsIn: (event): readonly Cell[] => {
      const { instance, command, dependencies } = event as { instance?: number; command?: Command; dependencies?: Prefixes };
      if (instance === undefined || command === undefined) return [];
      const hasDependencies = dependencies?.some((count) => count > 0) === true;
      return [
        {
          at: nameOf(instance),
          text: textOf(command),
          ...(dependencies && { note: hasDependencies ? `after ${after(dependencies)}` : '' }),
        },
      ];
    },
    stepsIn: (traced) => {
      const event = traced as TracedEvent & EPaxosEvent;
      if (event.event === 'vote') {
        const ballot = {
          round: event.voted,
          node: members[(event.voted === OWNERS_BALLOT ? event.instance : event.voted) % members.length],
          step: isFast(event.status) ? -1 : 0,
        };
        return [{ ...event, event: 'vote alone', ballot } as TracedEvent];
      }
      const step = { promise: undefined, commit: 'choose', execute: 'apply' }[event.event as string];
      return event.event === 'promise' ? [] : [{ ...traced, event: step ?? event.event }];
    },
  };
};

export const epaxosStage: ProtocolAdapter = {
  name: 'epaxos',
  title: 'Egalitarian Paxos',
  place: 5,
  phrasebook: epaxosPhrases,
  cell: 'instance',
  idle: 'leads its own',
  cellsIn: () => [],
  among,
  fixedQuorums: (nodes) => {
    const [votes, fast] = [majorityOf(nodes), fastQuorumOf(nodes)];
    return {
      votes,
      fast,
      told: `${fast} of ${nodes}, including its proposer, can choose a command at once if none adds a dependency; otherwise ${votes} votes in a second round do`,
    };
  },
  invariants: () => epaxosInvariants,
  stage: () =>
    stagedLog(group('texts', epaxos(listsMachine(), { command: keyOf, query: () => '' })), (text, answer) =>
      SUM.test(text) ? `${keyOf(text)} is ${answer}` : `${text} is executed`,
    ),
};
