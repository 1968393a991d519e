/** Lists the built-in names that share a namespace with those of plug-ins. */

import { readFileSync } from 'node:fs';
import { methodsOf } from '../../packages/core/src/actor/role.js';
import { Acceptor, Kind, Leader, Learner, Proposer } from '../../packages/core/src/consensus/multi-paxos/index.js';
import { FastAcceptor } from '../../packages/fast-paxos/src/log/fast-acceptor.js';
import { FastLeader } from '../../packages/fast-paxos/src/log/fast-leader.js';
import { FastLearner } from '../../packages/fast-paxos/src/log/fast-learner.js';
import { FastProposer } from '../../packages/fast-paxos/src/log/fast-proposer.js';
import { FastKind } from '../../packages/fast-paxos/src/log/messages.js';

const ROLES = [Acceptor, Leader, Learner, Proposer, FastAcceptor, FastLeader, FastLearner, FastProposer];

const sorted = (names: readonly string[]): string[] => [...new Set(names)].sort();

/** Returns the kinds that a plug-in cannot declare. Every public method of a role counts as the handler of a kind. */
export const builtInKinds = (): string[] =>
  sorted([...Object.values(Kind), ...Object.values(FastKind), ...ROLES.flatMap((role) => [...methodsOf(role.prototype).keys()])]);

/** Returns the gauges that a source file declares: the members of its types, and the names that it takes from `GroupStatus`. */
export const gaugesDeclaredIn = (source: string): string[] => {
  const code = source.replace(/\/\*[\s\S]*?\*\//g, '');
  const members = [...code.matchAll(/(?:^ {2}|& \{ )(?:readonly )?(?:(\w+)|'([^']+)')\??:/gm)].map(
    ([, name, quoted]) => name ?? quoted ?? '',
  );
  const fromStatus = [...code.matchAll(/StatusGauges<([^>]*)>/g)].flatMap(([, names = '']) => names.match(/(?<=')[\w:]+(?=')/g) ?? []);
  return [...members, ...fromStatus];
};

/** Returns the gauges of the roles of a log. The compiler rejects one that these files do not declare. */
export const builtInGauges = (): string[] =>
  sorted(
    ['log-gauges.ts', 'built-in-gauges.ts'].flatMap((file) =>
      gaugesDeclaredIn(readFileSync(new URL(`../../packages/core/src/status/${file}`, import.meta.url), 'utf8')),
    ),
  );
