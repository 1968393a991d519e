import { phrase } from '@synod/core/internal';
import type { Fields, Phrasebook } from '@synod/core/tracing';
import type { Command } from './command.js';
import type { AcceptorMatch } from './events.js';

const count = (commands: unknown): number => (commands as readonly unknown[]).length;

/** Prints a message under its current name, for a `kind` that is a former name. */
const named = (name: string) => (fields: Fields) => phrase(undefined, name, fields);

/** Returns the transcript phrases for Speculative Paxos, in the terms of the paper. `describe` describes a command. */
export const phrasesWith = (describe: (command: Command) => string): Phrasebook => {
  const describeCommand = ({ command }: Fields): string => describe(command as Command);
  return {
    messages: {
      request: (fields) => `pass on ${describeCommand(fields)}`,
      deliver: describeCommand,
      probe: 'broadcast probe',
      heard: 'broadcast probe received',
      executed: 'executed {number} in slot {slot} of view {view}, log {hash}; chosen with {needs}',
      sync: 'view {view}: my log has {length}, of which {chosen} are chosen',
      synced: 'view {view}: my first {length} are log {hash}',
      outdated: 'I promised view {promised}',
      lack: 'catch-up request after {chosen}',
      facts: ({ first, commands }) => `chosen from slot ${first} on: ${count(commands)}`,
      enter: ({ view, order, first, commands }) => `view ${view}, ordered by the ${order}, has ${count(commands)} from slot ${first} on`,
      follow: (fields) => `view ${fields.view}: slot ${fields.slot} is ${describeCommand(fields)}`,
      begin: 'promise view {view}, and report from slot {first} on',
      reported: ({ view, last, chosen, commands }) =>
        `promised view ${view}; I am in ${last}, with ${chosen} chosen, and ${count(commands)} reported`,
      tooFar: 'you are too far behind to lead view {view}',
      timeIs: named('clockReading'),
      greeted: named('helloReply'),
      enrol: named('recordDataDirectory'),
      enrolled: named('dataDirectoryRecorded'),
    },
    events: {
      start: ({ members }) => `starts as one of ${(members as readonly string[]).join(', ')}`,
      stand: 'wants to lead view {view}',
      promise: 'promises view {view}',
      enter: 'enters view {view}, ordered by the {order}, with a log of {length}',
      begin: ({ view, by }) => `begins view ${view} from ${count(by)} reports`,
      execute: 'executes slot {slot} in view {view}: log {hash}',
      'take back': 'rolls back its log from slot {from} on',
      choose: ({ from, hashes }) =>
        count(hashes) === 1
          ? `knows that slot ${from} is chosen`
          : `knows that slots ${from}-${Number(from) + count(hashes) - 1} are chosen`,
      count: ({ same }) => `counts on ${(same as readonly AcceptorMatch[]).map(({ node }) => node).join(', ')}`,
      told: 'has the result of slot {slot}, by {needs}',
      install: 'installs a snapshot after {length}',
    },
    routine: {
      messages: ['enrol', 'enrolled', 'supportedFormat', 'hello', 'timeIs', 'greeted', 'probe', 'heard'],
      events: ['record', 'count'],
    },
  };
};

/** The default phrases for transcripts of Speculative Paxos. */
export const speculativePaxosPhrases: Phrasebook = phrasesWith(
  ({ type, number, origin, payloads }) => `${type} ${number} of ${origin}${payloads.length > 1 ? `, ${payloads.length} together` : ''}`,
);
