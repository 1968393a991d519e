import type { Fields, Phrase, Phrasebook } from '@synod/core/tracing';
import type { Command } from './command.js';
import type { Prefixes } from './instances.js';

/** Formatters for commands, instances and dependencies in transcripts. */
export interface Formatters {
  readonly command: (command: Command) => string;
  readonly instance: (instance: number) => string;
  readonly after: (dependencies: Prefixes) => string;
}

/** Builds the phrasebook of Egalitarian Paxos in the paper's terms, using the given formatters for values that depend on the group. */
export const phrasesWith = ({ command, instance, after }: Formatters): Phrasebook => {
  const told = (fields: Fields): string => command(fields.command as Command);
  const at = (fields: Fields): string => `instance ${instance(fields.instance as number)}`;
  const waits = ({ dependencies }: Fields): string => `after ${after(dependencies as Prefixes)}`;
  /** Builds a phrase that ends with the command and its dependencies. */
  const whole =
    (before: (fields: Fields) => string): Phrase =>
    (fields) =>
      `${before(fields)}: ${told(fields)} ${waits(fields)}`;
  return {
    messages: {
      lead: (fields) => `give an instance to ${told(fields)}`,
      led: whole((fields) => `${at(fields)} is yours`),
      preAccept: whole((fields) => `pre-accept ${at(fields)} at ${fields.ballot}`),
      preAccepted: (fields) => `pre-accepted ${at(fields)}${fields.unchanged === true ? ', unchanged' : ` ${waits(fields)}`}`,
      accept: whole((fields) => `accept ${at(fields)} at ${fields.ballot}`),
      accepted: (fields) => `accepted ${at(fields)} at ${fields.ballot}`,
      commit: whole((fields) => `${at(fields)} is decided`),
      commitFast: (fields) => `commit ${at(fields)} on the fast path`,
      prepare: (fields) => `prepare ${fields.ballot} for ${at(fields)}`,
      promised: whole((fields) => `promised ${fields.ballot} for ${at(fields)}, ${fields.status} at ${fields.voted}`),
      survey: 'what has touched the key of call {call}?',
      surveyed: (fields) => `the key of call ${fields.call} was touched by ${after(fields.dependencies as Prefixes)}`,
      read: (fields) => `answer ${told(fields)} ${waits(fields)}`,
      answered: (fields) => `the answer to ${told(fields)}`,
      refused: (fields) => `refused ${at(fields)}: promised ${fields.promised}`,
      progress: ({ committed }) => `I know of ${after(committed as Prefixes)}`,
      learn: whole((fields) => `execute ${at(fields)}`),
      clockIs: 'my clock shows {clock}',
      carry: (fields) => `lead ${told(fields)} for me`,
      carried: 'the outcome of call {call}',
      notCarried: ({ call, isLost }) => (isLost === true ? `nobody knows what became of call ${call}` : `I cannot lead call ${call}`),
    },
    events: {
      start: ({ members }) => `begins as one of ${(members as readonly string[]).join(', ')}`,
      promise: (fields) => `promises ${fields.ballot} for ${at(fields)}`,
      vote: whole((fields) => `has ${fields.status} ${at(fields)} at ${fields.voted}`),
      commit: whole((fields) => `knows that ${at(fields)} is decided`),
      'fast path': (fields) => `commits ${at(fields)} on the fast path`,
      'slow path': (fields) => `proposes what ${at(fields)} depends on`,
      pick: whole((fields) => `sees to ${at(fields)} at ${fields.ballot}, which is ${fields.rule}`),
      execute: (fields) => `executes ${at(fields)}`,
      install: ({ executed }) => `takes over a state after ${after(executed as Prefixes)}`,
    },
    routine: { messages: ['enrol', 'enrolled', 'supportedFormat', 'progress', 'more'], events: ['record'] },
  };
};

/** The default phrasebook for transcripts. It shows dependencies as one instance count per member. */
export const epaxosPhrases: Phrasebook = phrasesWith({
  command: ({ type, call, payloads }) =>
    type === 'no-op' ? 'a no-op' : `${type} ${call}${payloads.length > 1 ? ` to ${call + payloads.length - 1}` : ''}`,
  instance: String,
  after: String,
});
