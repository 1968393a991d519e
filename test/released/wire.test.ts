import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { MessageCodec } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { NODES_WIRE } from '../../packages/core/src/cluster/messages/directory.js';
import { laterWire as multiPaxos } from '../../packages/core/src/consensus/multi-paxos/messages.js';
import { laterWire as register } from '../../packages/core/src/consensus/register/wire.js';
import { laterWire as synod } from '../../packages/core/src/consensus/synod/wire.js';
import { laterLeaderWire as epaxosLeader } from '../../packages/epaxos/src/wire.js';
import { laterWire as speculativePaxos } from '../../packages/speculative-paxos/src/wire.js';

/** For each role, the message kinds that were added after its first release, in wire order, each with its `since`. */
type WireVersions = Readonly<Record<string, Readonly<Record<string, number>>>>;

const nodes = Object.fromEntries(NODES_WIRE.roles.map(({ name, later = [] }) => [name, Object.fromEntries(later)]));
const PROTOCOLS: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, MessageCodec>>>>>> = {
  multiPaxos,
  register,
  synod,
  epaxos: { leader: epaxosLeader },
  speculativePaxos,
  nodes,
};

/** Returns the current message kinds whose `since` is at most `maxVersion`. */
const kindsUpTo = (maxVersion: number): WireVersions =>
  Object.fromEntries(
    Object.entries(PROTOCOLS).flatMap(([protocol, roles]) =>
      Object.entries(roles).flatMap(([role, codecs]) => {
        const kinds = Object.entries(codecs).flatMap(([kind, { since = 1 }]) => (since <= maxVersion ? [[kind, since] as const] : []));
        return kinds.length === 0 ? [] : [[`${protocol} ${role}`, Object.fromEntries(kinds)] as const];
      }),
    ),
  );

const inOrder = (versions: WireVersions) =>
  Object.fromEntries(Object.entries(versions).map(([role, kinds]) => [role, Object.entries(kinds)]));

const { RECORD_WIRE_OF } = process.env;
if (RECORD_WIRE_OF !== undefined)
  writeFileSync(
    new URL(`wire-${RECORD_WIRE_OF}.json`, import.meta.url),
    `${JSON.stringify(kindsUpTo(Number.POSITIVE_INFINITY), null, 2)}\n`,
  );

const records = readdirSync(new URL('.', import.meta.url)).filter((name) => /^wire-.+\.json$/.test(name));

test.each(records)('a new message kind has a `since` above all in %s, so that this release keeps the rest of its frame', (name) => {
  const recorded: WireVersions = JSON.parse(readFileSync(new URL(name, import.meta.url), 'utf8'));
  const released = Math.max(...Object.values(recorded).flatMap((kinds) => Object.values(kinds)));
  expect(inOrder(kindsUpTo(released))).toEqual(inOrder(recorded));
});

const CONFIRMATION_TEST = {
  file: 'core/consensus/multi-paxos/learner/confirmation/write-confirmer.slow.test.ts',
  title: 'a value sends the messages of confirmation only in format 11',
};

const DRAFTS_TEST = {
  file: 'core/consensus/multi-paxos/drafts/drafts.slow.test.ts',
  title: 'the messages of drafts are sent only in format 12, which every member supports',
};

/**
 * The kinds that were added after 0.12, as `PROTOCOL ROLE KIND`. Each names the test which shows that the kind goes only to a peer that
 * has advertised it in an appended field, or by the log format that it supports.
 */
const ADVERTISED_KINDS: Readonly<Record<string, { readonly file: string; readonly title: string }>> = {
  'multiPaxos acceptor synod:witnessRequest': CONFIRMATION_TEST,
  'multiPaxos learner synod:confirmationReport': CONFIRMATION_TEST,
  'multiPaxos leader synod:draftResponse': DRAFTS_TEST,
  'multiPaxos leader synod:slowDraftReport': DRAFTS_TEST,
  'multiPaxos learner synod:draftRequest': DRAFTS_TEST,
  'multiPaxos learner synod:crashedCommandsReport': DRAFTS_TEST,
  'multiPaxos proposer synod:writeRefusal': CONFIRMATION_TEST,
  'multiPaxos proposer synod:watchResponse': {
    file: 'core/replicated/watch.slow.test.ts',
    title: 'a replica sends a watch response only to a reader that has appended a watch request',
  },
};

const namesOf = (versions: WireVersions): string[] =>
  Object.entries(versions).flatMap(([role, kinds]) => Object.keys(kinds).map((kind) => `${role} ${kind}`));

test('a kind that 0.12 does not know has a test which shows that it goes only to peers that have advertised it', () => {
  const known = namesOf(JSON.parse(readFileSync(new URL('wire-0.12.0.json', import.meta.url), 'utf8')));
  const added = namesOf(kindsUpTo(Number.POSITIVE_INFINITY)).filter((name) => !known.includes(name));
  expect(added.sort()).toEqual(Object.keys(ADVERTISED_KINDS).sort());
  for (const { file, title } of Object.values(ADVERTISED_KINDS))
    expect(readFileSync(new URL(`../${file}`, import.meta.url), 'utf8')).toContain(title);
});
