import {
  type GaugeSet,
  type ProtocolStatus,
  reportedGauges,
  SAVING_GAUGES,
  type SavingGauges,
  type VoterGauges,
} from '@synod/core/internal';

export type LeaderGauges = GaugeSet<{ open: number; waiting: number }>;
/** `silence` is the reason why too few members respond. */
export type AcceptorGauges = GaugeSet<VoterGauges & { undecided: number; kept: number; silence: string }>;
export type LearnerGauges = GaugeSet<SavingGauges & { blocked: number; valueFormat: number }>;

interface GaugesByRole {
  readonly leader?: LeaderGauges;
  readonly acceptor?: AcceptorGauges;
  readonly learner?: LearnerGauges;
}

export const statusOf = ({ leader, acceptor = {}, learner = {} }: GaugesByRole): ProtocolStatus => ({
  ...leader,
  ...reportedGauges(acceptor, { silence: true }),
  obstacle: acceptor.obstacle ?? acceptor.silence,
  ...reportedGauges(learner, SAVING_GAUGES),
});
