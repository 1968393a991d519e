import { type GaugeSet, type ProtocolStatus, reportedGauges, SAVING_GAUGES, type SavingGauges } from '@synod/core/internal';

export type ProposerGauges = GaugeSet<{ waiting: number }>;
/** `takenBack` counts the commands that were rolled back. `silence` is the reason why too few members respond. */
export type AcceptorGauges = GaugeSet<
  SavingGauges & { view: number; order: string; executed: number; kept: number; takenBack: number; valueFormat: number; silence: string }
>;

interface GaugesByRole {
  readonly proposer?: ProposerGauges;
  readonly acceptor?: AcceptorGauges;
}

export const statusOf = ({ proposer, acceptor = {} }: GaugesByRole): ProtocolStatus => {
  const status: ProtocolStatus = { ...proposer, ...reportedGauges(acceptor, { ...SAVING_GAUGES, silence: true }) };
  const obstacle = acceptor.obstacle ?? acceptor.silence;
  // An acceptor without a vote never enters a newer view, and never campaigns, so it does not notice the loss of a quorum.
  if (status.noVote !== undefined) return { ...status, obstacle, leader: undefined, mayLead: false };
  // Every view names a leader, even one that cannot choose any command.
  return obstacle === undefined ? status : { ...status, obstacle, leader: undefined };
};
