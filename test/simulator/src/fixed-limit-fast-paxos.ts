import { extended, withBuiltInRoles } from '@synod/core/internal';
import { type LogProtocol, MembershipView, replicatedLog } from '@synod/core/multi-paxos';
import * as product from '@synod/fast-paxos';
import { DirectProposalGate } from '../../../packages/fast-paxos/dist/log/direct-proposal-gate.js';
import { FastProposer } from '../../../packages/fast-paxos/dist/log/fast-proposer.js';
import { FAST_DEFAULTS } from '../../../packages/fast-paxos/dist/log/options.js';
import type { FastStrategies } from '../../../packages/fast-paxos/dist/log/strategies.js';
import { switchingLog } from '../../../packages/fast-paxos/dist/log/switching.js';
import { FixedLimitFastMode } from './fixed-limit-fast-mode.js';

// The default policy keeps the fast path closed where it gains nothing, as on three nodes or a local network. These variants open it there
// too, and let a proposer's batches collide with its earlier ones, so that tests reach the fast path and its recovery often.

/** The settings that select the unchanged product even in these variants. */
export const DEFAULT_POLICY = { fast: {} } as product.FastPaxosSettings;

/** Holds no batch. */
class OpenGate extends DirectProposalGate {
  override onSentToLeader(): void {}
}

export const fastPaxosLog: typeof product.fastPaxosLog = (fast) => {
  const log = product.fastPaxosLog(fast);
  if (fast === DEFAULT_POLICY.fast) return log;
  return withBuiltInRoles<LogProtocol>({
    ...log,
    proposer: (context, effects, placement, options, join, strategies?: FastStrategies) => {
      const largeBatchBytes = fast?.largeBatchBytes ?? (strategies?.fastMode === undefined ? FAST_DEFAULTS.largeBatchBytes : undefined);
      const view = MembershipView.of(placement);
      const extension = new FastProposer(context, effects, view, options, join, new OpenGate(context), largeBatchBytes);
      return extended(extension.proposer, extension);
    },
    leader: (context, effects, placement, options, strategies?: FastStrategies) => {
      const withPolicy: FastStrategies = { ...strategies, fastMode: strategies?.fastMode ?? ((given) => new FixedLimitFastMode(given)) };
      return log.leader(context, effects, placement, options, withPolicy);
    },
  });
};

export const fastPaxos: typeof product.fastPaxos = ({ fast, startedAs, initialQuorums, ...settings } = {}) => {
  const log = fastPaxosLog(fast);
  const switches = startedAs !== undefined || initialQuorums !== undefined;
  return replicatedLog(switches ? switchingLog(log, { startedAs, initialQuorums }, fast) : log, settings);
};
