import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  lateCommandsSpecification,
  lateWorkSpecification,
  logTimeSpecification,
  multiPaxosSpecification,
  outcomeSpecification,
  rulesOf,
  snapshotSpecification,
} from '@synod/core/specification';
import { expect, test } from 'vitest';
import { skipSpecification } from '../../../packages/core/src/specification/multi-paxos/skip-specification.js';

const PACKAGES = fileURLToPath(new URL('../../../packages/', import.meta.url));

/** The sources in a folder, or one file. */
const sourcesIn = (path: string): readonly string[] => {
  const at = join(PACKAGES, path);
  if (statSync(at).isFile()) return [readFileSync(at, 'utf8')];
  const names = readdirSync(at, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  return names.filter((name) => !/(specification|world)\.ts$/.test(name)).map((name) => readFileSync(join(at, name), 'utf8'));
};

type Rule = readonly [action: string, rule: string];

interface Home {
  readonly rules: readonly Rule[];
  /** Folders and files below `packages`. */
  readonly in: readonly string[];
  /** Actions, or single rules, that nobody here keeps. */
  readonly but?: readonly string[];
}

const MULTI_PAXOS = 'core/src/consensus/multi-paxos';
const CALLS = 'core/src/consensus/calls';

const HOMES: Readonly<Record<string, Home>> = {
  'Multi-Paxos, its snapshots, late commands and log time': {
    rules: [
      ...rulesOf(multiPaxosSpecification(() => ({ members: [], isPhase1: () => true, isPhase2: () => true }))),
      ...rulesOf(snapshotSpecification([], 0)),
      ...rulesOf(lateCommandsSpecification({ deadline: 0, election: 0 })),
      ...rulesOf(logTimeSpecification({ clocks: {}, quorum: 0, tick: 0, most: 0 })),
    ],
    // What puts a log together from copies keeps the rule of `restore`.
    in: [
      ...['acceptor', 'leader', 'learner', 'proposer', 'members', 'reads', 'snapshots', 'time', 'disaster-recovery.ts'].map(
        (name) => `${MULTI_PAXOS}/${name}`,
      ),
      'core/src/consensus/log-clock.ts',
    ],
    but: [
      // Replicas execute by the same rules, whatever protocol has chosen the log; and how many disks are lost is assumed.
      ...['execute', 'restart'],
      // So is what becomes of machines, and how soon a leader is replaced.
      ...['fail', 'goOn', 'pass: a leader that is up gets done what it has proposed', 'pass: a silent leader is replaced in time'],
    ],
  },
  'skipping a batch': { rules: rulesOf(skipSpecification([])), in: [`${MULTI_PAXOS}/quarantine`] },
  'work that registers do for other nodes': {
    rules: rulesOf(lateWorkSpecification(0)),
    in: [`${CALLS}/remote-deadline.ts`, 'core/src/consensus/register/proposer'],
  },
  'work that Egalitarian Paxos does for other nodes': {
    rules: rulesOf(lateWorkSpecification(0)),
    in: [`${CALLS}/remote-deadline.ts`, 'epaxos/src/leader/forwarded-command-handler.ts'],
  },
  'what callers are told': {
    rules: rulesOf(outcomeSpecification),
    in: [...['batched-calls', 'call-client', 'unknown-outcome'].map((name) => `${CALLS}/${name}.ts`), 'core/src/replication'],
    // That says what a step is.
    but: ['execute: it was sent'],
  },
};

test.each(Object.entries(HOMES))('the code names each rule of %s where it keeps it, and no other', (_, { rules, in: places, but = [] }) => {
  const actions = [...new Set(rules.map(([action]) => action))].join('|');
  const named = places
    .flatMap(sourcesIn)
    .flatMap((text) => [...text.matchAll(new RegExp(`// Spec rule "((?:${actions}): .*)"$`, 'gm'))].map(([, rule]) => rule));
  const kept = rules
    .filter(([action, rule]) => !but.includes(action) && !but.includes(`${action}: ${rule}`))
    .map((rule) => rule.join(': '));
  expect([...new Set(named)].sort()).toEqual([...new Set(kept)].sort());
});
