import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { multiPaxosSpecification } from '@synod/core/internal/simulation';
import { rulesOf } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { lateWorkSpecification } from '../../../packages/core/src/specification/calls/late-work-specification.js';
import { outcomeSpecification } from '../../../packages/core/src/specification/calls/outcome-specification.js';
import { comparisonSpecification } from '../../../packages/core/src/specification/multi-paxos/comparison-specification.js';
import { confirmationSpecification } from '../../../packages/core/src/specification/multi-paxos/confirmation-specification.js';
import { draftSpecification } from '../../../packages/core/src/specification/multi-paxos/draft-specification.js';
import { healthSpecification } from '../../../packages/core/src/specification/multi-paxos/health-specification.js';
import { lateCommandsSpecification } from '../../../packages/core/src/specification/multi-paxos/late-commands-specification.js';
import { logTimeSpecification } from '../../../packages/core/src/specification/multi-paxos/log-time-specification.js';
import { ownReplySpecification } from '../../../packages/core/src/specification/multi-paxos/own-reply-specification.js';
import { repairSpecification } from '../../../packages/core/src/specification/multi-paxos/repair-specification.js';
import { settlementSpecification } from '../../../packages/core/src/specification/multi-paxos/settlement-specification.js';
import { skipSpecification } from '../../../packages/core/src/specification/multi-paxos/skip-specification.js';
import { snapshotSpecification } from '../../../packages/core/src/specification/multi-paxos/snapshot-specification.js';
import { switchSpecification } from '../../../packages/fast-paxos/src/specification/switch-specification.js';
import { claimSpecification } from '../../durable-actors/specification/claim-specification.js';
import { commitSpecification } from '../../durable-actors/specification/commit-specification.js';
import { keySpecification } from '../../durable-actors/specification/key-specification.js';
import { selfMessageSpecification } from '../../durable-actors/specification/self-message-specification.js';
import { taskSpecification } from '../../durable-actors/specification/task-specification.js';

const PACKAGES = fileURLToPath(new URL('../../../packages/', import.meta.url));

/** Reads one source file, or all source files in a folder. */
const sourcesIn = (path: string): readonly string[] => {
  const at = join(PACKAGES, path);
  if (statSync(at).isFile()) return [readFileSync(at, 'utf8')];
  const names = readdirSync(at, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  return names.filter((name) => !/(specification|world)\.ts$/.test(name)).map((name) => readFileSync(join(at, name), 'utf8'));
};

type Rule = readonly [action: string, rule: string];

interface Implementation {
  readonly rules: readonly Rule[];
  /** Folders and files below `packages`. */
  readonly in: readonly string[];
  /** Actions, or single rules, that this code does not enforce. */
  readonly except?: readonly string[];
}

const MULTI_PAXOS = 'core/src/consensus/multi-paxos';
const CALLS = 'core/src/consensus/calls';

const IMPLEMENTATIONS: Readonly<Record<string, Implementation>> = {
  'Multi-Paxos, its snapshots, late commands and log time': {
    rules: [
      ...rulesOf(multiPaxosSpecification(() => ({ members: [], isPhase1: () => true, isPhase2: () => true }))),
      ...rulesOf(snapshotSpecification([], 0)),
      ...rulesOf(lateCommandsSpecification({ deadline: 0, election: 0 })),
      ...rulesOf(logTimeSpecification({ clocks: {}, quorum: 0, tick: 0, most: 0 })),
    ],
    // Disaster recovery enforces the rule of `restore`.
    in: [
      ...[
        'acceptor',
        'leader',
        'learner/entry-receiver.ts',
        'learner/query-handler.ts',
        'learner/status-report-handler.ts',
        'proposer',
        'offline',
        'shared',
        'learner/catch-up',
        'learner/snapshots',
        'learner/apply-loop.ts',
        'learner/query-executor.ts',
      ].map((name) => `${MULTI_PAXOS}/${name}`),
      'core/src/consensus/log-clock.ts',
    ],
    except: [
      // Execution is shared by all protocols, and the number of lost disks is an assumption.
      ...['execute', 'restart'],
      // Machine failures and the time to replace a leader are assumptions too.
      ...['fail', 'goOn', 'pass: a leader that is up gets done what it has proposed', 'pass: a silent leader is replaced in time'],
    ],
  },
  'completing a membership change': {
    rules: rulesOf(settlementSpecification([], 0)),
    in: [`${MULTI_PAXOS}/leader/members`],
    // These are assumptions about the operator and the disks.
    except: ['requestReplacement', 'fail'],
  },
  'a protocol switch': {
    rules: rulesOf(switchSpecification([])),
    in: [`${MULTI_PAXOS}/acceptor`, 'core/src/consensus/quorums', 'fast-paxos/src/log'],
    // These restate rules of Multi-Paxos and Fast Paxos.
    except: [
      ...['reconfigure', 'offer', 'accept', 'settle', 'open: the slot is free'],
      ...['campaign: they are a phase-1 quorum of each era that counts', 'campaign: it picks one of the highest votes'],
    ],
  },
  'skipping a batch': {
    rules: rulesOf(skipSpecification([])),
    in: [`${MULTI_PAXOS}/learner/quarantine`, `${MULTI_PAXOS}/learner/health/crash-guard.ts`],
  },
  'replica health': { rules: rulesOf(healthSpecification([])), in: [MULTI_PAXOS, 'core/src/replication/log'] },
  confirmation: {
    rules: rulesOf(confirmationSpecification(0)),
    in: [`${MULTI_PAXOS}/learner/confirmation`, `${MULTI_PAXOS}/acceptor/witness.ts`],
  },
  drafts: {
    rules: rulesOf(draftSpecification([])),
    in: [MULTI_PAXOS, 'core/src/replication', 'fast-paxos/src/log'],
    // The first is a rule of call outcomes. The others hold because a reply is the outcome of executing a slot.
    except: ['apply: its batch has not been executed', 'pass', 'reply'],
  },
  "a follower's own replies": { rules: rulesOf(ownReplySpecification), in: [MULTI_PAXOS], except: ['countVotes'] },
  'comparing states': { rules: rulesOf(comparisonSpecification([])), in: [`${MULTI_PAXOS}/learner/divergence`] },
  'repairing states': { rules: rulesOf(repairSpecification([])), in: [MULTI_PAXOS] },
  'forwarded register requests': {
    rules: rulesOf(lateWorkSpecification(0)),
    in: [`${CALLS}/remote-deadline.ts`, 'core/src/consensus/register/proposer'],
  },
  'forwarded Egalitarian Paxos requests': {
    rules: rulesOf(lateWorkSpecification(0)),
    in: [`${CALLS}/remote-deadline.ts`, 'epaxos/src/leader/forwarded-command-handler.ts'],
  },
  'durable actors': { rules: [...rulesOf(commitSpecification(0, 0)), ...rulesOf(claimSpecification(0, 0))], in: ['durable-actors/src'] },
  'tasks of durable actors': { rules: rulesOf(taskSpecification), in: ['durable-actors/src/store'] },
  'self-messages of durable actors': { rules: rulesOf(selfMessageSpecification), in: ['durable-actors/src/store'] },
  'idempotency keys of durable actors': { rules: rulesOf(keySpecification), in: ['durable-actors/src/store'] },
  'call outcomes': {
    rules: rulesOf(outcomeSpecification),
    in: [...['batched-calls', 'call-client', 'unknown-outcome'].map((name) => `${CALLS}/${name}.ts`), 'core/src/replication'],
    // This rule only defines a step.
    except: ['execute: it was sent'],
  },
};

/** Specifications share the names of some actions, so a comment may cite the rule of another one. */
const ALL_RULES = new Set(
  Object.values(IMPLEMENTATIONS)
    .flatMap(({ rules }) => rules)
    .map((rule) => rule.join(': ')),
);

test.each(Object.entries(IMPLEMENTATIONS))(
  'the comments in the code cite exactly the specification rules of %s',
  (_, { rules, in: paths, except = [] }) => {
    const actions = [...new Set(rules.map(([action]) => action))].join('|');
    const own = new Set(rules.map((rule) => rule.join(': ')));
    const named = paths
      .flatMap(sourcesIn)
      .flatMap((text) => [...text.matchAll(new RegExp(`// Spec rule "((?:${actions}): .*)"$`, 'gm'))].map(([, rule]) => rule as string))
      .filter((rule) => own.has(rule) || !ALL_RULES.has(rule));
    const enforced = rules
      .filter(([action, rule]) => !except.includes(action) && !except.includes(`${action}: ${rule}`))
      .map((rule) => rule.join(': '));
    expect([...new Set(named)].sort()).toEqual([...new Set(enforced)].sort());
  },
);
