import { phrase } from '@synod/core/internal';
import type { Fields, Phrase, Phrasebook } from '@synod/core/tracing';
import type { Command } from './command.js';
import type { Prefixes } from './instance-numbering.js';

/** Formatters for commands, instances and dependencies in transcripts. */
export interface Formatters {
  readonly command: (command: Command) => string;
  readonly instance: (instance: number) => string;
  readonly after: (dependencies: Prefixes) => string;
}

/** Prints a message under its current name, for a `kind` that is a former name. */
const named = (name: string) => (fields: Fields) => phrase(undefined, name, fields);

/**
 * Builds the templates that render Egalitarian Paxos messages and events in transcripts, in the paper's terms. The given formatters render
 * the values that depend on the group.
 */
export const phrasesWith = ({ command, instance, after }: Formatters): Phrasebook => {
  const commandText = (fields: Fields): string => command(fields.command as Command);
  const instanceText = (fields: Fields): string => `instance ${instance(fields.instance as number)}`;
  const dependenciesText = ({ dependencies }: Fields): string => `after ${after(dependencies as Prefixes)}`;
  /** Builds a transcript template that ends with the proposed command and its dependencies. */
  const withProposal =
    (before: (fields: Fields) => string): Phrase =>
    (fields) =>
      `${before(fields)}: ${commandText(fields)} ${dependenciesText(fields)}`;
  return {
    messages: {
      lead: (fields) => `assign an instance to ${commandText(fields)}`,
      led: withProposal((fields) => `${instanceText(fields)} is yours`),
      preAccept: withProposal((fields) => `pre-accept ${instanceText(fields)} at ${fields.ballot}`),
      preAccepted: (fields) =>
        `pre-accepted ${instanceText(fields)}${fields.unchanged === true ? ', unchanged' : ` ${dependenciesText(fields)}`}`,
      accept: withProposal((fields) => `accept ${instanceText(fields)} at ${fields.ballot}`),
      accepted: (fields) => `accepted ${instanceText(fields)} at ${fields.ballot}`,
      commit: withProposal((fields) => `${instanceText(fields)} is decided`),
      commitFast: (fields) => `commit ${instanceText(fields)} on the fast path`,
      prepare: (fields) => `prepare ${fields.ballot} for ${instanceText(fields)}`,
      promised: withProposal((fields) => `promised ${fields.ballot} for ${instanceText(fields)}, ${fields.status} at ${fields.voted}`),
      survey: 'request the dependencies of call {call}',
      surveyed: (fields) => `the key of call ${fields.call} was touched by ${after(fields.dependencies as Prefixes)}`,
      read: (fields) => `answer ${commandText(fields)} ${dependenciesText(fields)}`,
      answered: (fields) => `the answer to ${commandText(fields)}`,
      refused: (fields) => `refused ${instanceText(fields)}: promised ${fields.promised}`,
      progress: ({ committed }) => `I know of ${after(committed as Prefixes)}`,
      learn: withProposal((fields) => `execute ${instanceText(fields)}`),
      clockIs: 'my clock shows {clock}',
      carry: (fields) => `lead ${commandText(fields)} for me`,
      carried: 'the outcome of call {call}',
      notCarried: ({ call, isLost }) => (isLost === true ? `the outcome of call ${call} is unknown` : `I cannot lead call ${call}`),
      notLed: named('assignRefused'),
      recall: named('decisionsAfterSnapshotRequest'),
      recalled: named('decisionsAfterSnapshotResponse'),
      more: named('moreDecisions'),
      help: named('sendSnapshot'),
      skipped: named('snapshotInstalled'),
      greet: named('forwardHello'),
      greeted: named('forwardHelloReply'),
      enrol: named('recordDataDirectory'),
      enrolled: named('dataDirectoryRecorded'),
    },
    events: {
      start: ({ members }) => `starts as one of ${(members as readonly string[]).join(', ')}`,
      promise: (fields) => `promises ${fields.ballot} for ${instanceText(fields)}`,
      vote: withProposal((fields) => `has ${fields.status} ${instanceText(fields)} at ${fields.voted}`),
      commit: withProposal((fields) => `knows that ${instanceText(fields)} is decided`),
      'fast path': (fields) => `commits ${instanceText(fields)} on the fast path`,
      'slow path': (fields) => `proposes what ${instanceText(fields)} depends on`,
      pick: withProposal((fields) => `recovers ${instanceText(fields)} at ${fields.ballot}, which is ${fields.rule}`),
      execute: (fields) => `executes ${instanceText(fields)}`,
      install: ({ executed }) => `installs a snapshot after ${after(executed as Prefixes)}`,
    },
    routine: { messages: ['enrol', 'enrolled', 'supportedFormat', 'progress', 'more'], events: ['record'] },
  };
};

/**
 * The default templates for rendering Egalitarian Paxos messages and events in transcripts. Dependencies appear as one instance count per
 * member.
 */
export const epaxosPhrases: Phrasebook = phrasesWith({
  command: ({ type, call, payloads }) =>
    type === 'no-op' ? 'a no-op' : `${type} ${call}${payloads.length > 1 ? ` to ${call + payloads.length - 1}` : ''}`,
  instance: String,
  after: String,
});
