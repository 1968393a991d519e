import type { Address } from '@synod/core';
import { Learner, type Reply } from '@synod/core/multi-paxos';
import { expect, test } from 'vitest';
import { Kind } from '../../../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import type { Entry } from '../../../../../packages/core/src/replication/log/entry.js';
import { LOG, outvote, RepairableMachine, transfer, upToDate } from './learner-bench.js';
import { begun, command, learning, opened } from './learner-fixtures.js';
import { replicaOf } from './log-fixtures.js';

test('a subclass can withhold results', () => {
  const withheld: Reply[] = [];
  class GatedLearner extends Learner {
    protected override sendResults(_proposer: Address, reply: Reply): void {
      withheld.push(reply);
    }
  }
  const { learner, sent } = learning({ learnerClass: GatedLearner });
  learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), opened, command('x')], answer: true });
  expect(withheld).toMatchObject([{ status: 'executed', seq: 1 }]);
  expect(sent).not.toContainEqual(withheld[0]);
});

test('the learner calls the overrides of a subclass when it starts, executes and is repaired', () => {
  const calls: string[] = [];
  class ObservingLearner extends Learner {
    override [Kind.versionAnnouncementTimer](): void {
      calls.push('synod:versionAnnouncementTimer');
      super['synod:versionAnnouncementTimer']();
    }

    override [Kind.continueExecution](): void {
      calls.push('proceed');
      super['synod:continueExecution']();
    }

    protected override afterSlot(entry?: Entry): void {
      calls.push('afterSlot');
      super.afterSlot(entry);
    }

    protected override afterExecution(): void {
      calls.push('afterExecution');
      super.afterExecution();
    }

    protected override onRepairStart(isWrong?: boolean): void {
      calls.push('onRepairStart');
      super.onRepairStart(isWrong);
    }

    protected override afterInstall(): void {
      calls.push('afterInstall');
      super.afterInstall();
    }
  }
  const replica = replicaOf(new RepairableMachine());
  const t = upToDate({ replica, learnerClass: ObservingLearner });
  expect(calls.splice(0)).toEqual(['synod:versionAnnouncementTimer', ...LOG.map(() => 'afterSlot'), 'proceed', 'afterExecution']);
  outvote(replica);
  transfer(upToDate(), t);
  expect(calls).toEqual(['onRepairStart', 'afterInstall', 'proceed', 'afterExecution']);
});

test('a subclass can prevent snapshots', () => {
  class DisputedLearner extends Learner {
    protected override get isDisputed(): boolean {
      return true;
    }
  }
  const t = upToDate({ learnerClass: DisputedLearner }).receive({ kind: 'synod:reconfigurationSnapshotRequest', below: LOG.length });
  expect(t.checkpoints).toEqual([]);
});

test('the class has its exported name', () => {
  expect(Learner.name).toBe('Learner');
});
