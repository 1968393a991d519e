import { filter, interval, map, merge } from 'rxjs';
import { type Address, type Effect, fields } from 'synod/core/consensus';
import { plugin, type RoleActor, type RoleContext, VotingState } from 'synod/core/multi-paxos';

interface LagReport {
  readonly kind: 'lagReport';
  readonly ms: number;
}

const lagReport = fields.message<LagReport>('lagReport', { ms: fields.f64 });

/**
 * An RxJS pipeline: runs the built-in acceptor, and reports the node's lag to the leader once a second. `Effect<LagReport>` makes the
 * compiler check the message's fields. In a class, use `effects.send<LagReport>(to, message)`.
 */
const lagSender: RoleActor = (mailbox$, context, builtIn) => {
  const reports$ = interval(1000, context.scheduler).pipe(
    map(() => VotingState.of(context).promised),
    filter(({ round }) => round > 0),
    map(({ node }): Effect<LagReport> => {
      const ms = context.lag?.() ?? 0;
      return { effect: 'send', to: context.address('leader', node), message: { kind: 'lagReport', ms } };
    }),
  );
  return merge(builtIn(mailbox$, context), reports$);
};

/** A class: exports the reports as the leader's metrics. The built-in leader handles all other messages. */
class LagGauge {
  lagReport({ ms }: LagReport, { node }: Address, { context }: RoleContext): void {
    context.gauges[`lag of ${node}`] = ms;
    context.meter?.count('reports');
  }
}

export const lagReports = plugin({
  name: 'lag-reports/1',
  messages: { leader: { lagReport } },
  roles: { acceptor: lagSender, leader: LagGauge },
});
