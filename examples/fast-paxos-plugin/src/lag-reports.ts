import { type Address, fields } from 'synod/core/consensus';
import { type LogVariant, VotingState } from 'synod/core/multi-paxos';

interface LagReport {
  readonly kind: 'lagReport';
  readonly ms: number;
}

/** Each acceptor reports its processing lag once a second, and the leader shows it in its status. */
export const lagReports = (base?: LogVariant): LogVariant => ({
  base,
  name: 'lag-reports/1',
  rolling: true,
  wire: { leader: { lagReport: fields.message<LagReport>('lagReport', { ms: fields.u32 }) } },
  besides: {
    acceptor: (_acceptor, context, effects) => {
      const schedule = () => effects.startTimer('lag-reports', 1000, { kind: 'lagReportDue' });
      return {
        start: schedule,
        lagReportDue() {
          const { round, node } = VotingState.of(context).promised;
          const report: LagReport = { kind: 'lagReport', ms: Math.round(context.lag?.() ?? 0) };
          if (round > 0) effects.send(context.address('leader', node), report);
          schedule();
        },
      };
    },
    leader: (_leader, { gauges }) => ({
      lagReport({ ms }: LagReport, { node }: Address) {
        gauges[`lag of ${node}`] = ms;
      },
    }),
  },
});
