import { type Address, formatBallot, sameBallot } from 'synod/core/consensus';
import { Kind, type Prepare, plugin, type RoleContext, VotingState } from 'synod/core/multi-paxos';

export class Audit {
  readonly promises: { group: string; node: string; ballot: string }[] = [];

  record({ group, node }: Address, ballot: string): void {
    this.promises.push({ group, node, ballot });
  }
}

/** Reports each promise that it gives in an election. The built-in acceptor handles all other messages. */
export class AuditedAcceptor {
  private readonly audit: Audit;

  constructor(audit: Audit) {
    this.audit = audit;
  }

  [Kind.prepare](message: Prepare, from: Address, { context, delegate }: RoleContext): void {
    const voting = VotingState.of(context);
    const before = voting.promised;
    delegate(message, from);
    if (!sameBallot(voting.promised, before)) this.audit.record(context.self, formatBallot(voting.promised));
  }
}

export const auditedAcceptor = plugin({
  name: 'audit/1',
  roles: { acceptor: { inject: [Audit], create: (audit: Audit) => new AuditedAcceptor(audit) } },
});
