import type { Finding } from '../../packages/operator/src/diagnosis/finding.js';
import { checkProgress, PROGRESS_TIMEOUT_MS, unreadyMembers } from './availability-checks.js';
import { withRole } from './membership-model.js';
import { type ExcusedLoss, type OperatorWeek, Violation } from './operator-week.js';
import { advisesRestore, performRemedy, startNode } from './remedies.js';
import { restore, withAllStopped } from './restores.js';
import { unfinishedSwitches } from './switches.js';
import { synodWhy } from './synod-why.js';

/** Max number of remedies in one repair. More would go in circles. */
const MAX_REMEDIES = 25;
const PAUSE_MS = 3000;

/** No copy of some group's state is left, so the history cannot continue. */
export class TotalLoss extends Error {}

const describe = (findings: readonly Finding[]): string =>
  findings.map(({ code, step, text, advice }) => `\n  ${step ?? code}: ${text} ${advice}`).join('') || ' that all is well';

/** Restores from the newest backup, and from the latest volume of each node that has had the cluster's data. */
const restoreSurvivors = (week: OperatorWeek): Promise<boolean> =>
  withAllStopped(week, () => {
    const { cluster, ledger } = week;
    const volumes = [...cluster.machines.values()].flatMap(({ id, unmounted }) => [cluster.storages.get(id) ?? [], unmounted].flat());
    const usable = volumes.filter(
      ({ isOutdated, clusterId }) => clusterId !== undefined && clusterId === (week.backup?.clusterId ?? clusterId) && !isOutdated,
    );
    const copies = usable.map((data) => ({ data, acknowledged: ledger.acknowledged }));
    return restore(week, copies, true);
  });

/** Returns to the newest backup after a loss that the manual admits. The volumes may belong to two histories. */
export const recoverFromLoss = async (week: OperatorWeek, { message }: ExcusedLoss): Promise<void> => {
  week.note(`within a limit of the manual, ${message}`);
  await withAllStopped(week, async () => {
    if (!(await restore(week, [], true))) throw new TotalLoss();
  });
};

/** Ends the excuse of each group that has survived its limit: it serves all writes, and its voters have their latest data. */
const endExcuses = (week: OperatorWeek): void => {
  const { cluster, model, excusedGroups } = week;
  week.labelVolumes();
  // A copy that has taken over now holds the latest data of its member.
  for (const { id, isUp, unmounted } of cluster.servers)
    if (isUp && unmounted.every(({ generation, isOutdated }) => isOutdated || generation !== cluster.volume(id).generation))
      cluster.volume(id).isOutdated = false;
  for (const spec of cluster.groups)
    if (withRole(model.newest(spec), 'acceptor').every((member) => model.hasData(spec, member))) excusedGroups.delete(spec.name);
};

/** Check 3. Follows the advice of `synod why` until all groups serve, all members are ready, and all switches are complete. */
export const repair = async (week: OperatorWeek): Promise<void> => {
  const { cluster } = week;
  week.triedVolumes.clear();
  for (let [remedies, actedAt] = [0, week.now]; ; week.run(PAUSE_MS)) {
    for (const { id, isClient } of cluster.machines.values()) if (isClient) startNode(week, id);
    const stopped = checkProgress(week);
    // If no node responds, the command advises starting them.
    if (!cluster.servers.some(({ isUp }) => isUp)) for (const { id } of cluster.servers) startNode(week, id);
    const findings = synodWhy(cluster);
    week.note(
      `stopped groups: [${stopped.map(({ name }) => name)}]; synod why: ${findings.map(({ code, step, nodes }) => `${step ?? code} ${nodes}`).join('; ')}`,
    );
    const unready = unreadyMembers(week);
    const [problem] = [
      ...stopped.map(({ name }) => `${name} does not serve`),
      ...(unready.length > 0 ? [`a member stays unready (${unready.join('; ')})`] : []),
      ...unfinishedSwitches(week).map(({ name }) => `the switch of ${name} does not complete`),
    ];
    if (remedies > MAX_REMEDIES)
      throw new Violation('remedy', `${problem ?? 'the advice continues'} after ${remedies} remedies. synod why says${describe(findings)}`);
    // A group that has lost its election quorum serves only until its next election.
    const doomed = findings.flatMap(({ code, groups = [] }) => (code === 'ELECTION_QUORUM_LOST' ? groups : []));
    const needsRestore = cluster.groups.some(
      (spec) => (stopped.includes(spec) || doomed.includes(spec.name)) && !week.model.canRecover(spec),
    );
    if (performRemedy(week, findings)) [remedies, actedAt] = [remedies + 1, week.now];
    else if (problem === undefined) return endExcuses(week);
    else if (needsRestore && advisesRestore(findings)) {
      if (!(await restoreSurvivors(week))) throw new TotalLoss();
      [remedies, actedAt] = [remedies + 1, week.now];
    } else if (week.now - actedAt > PROGRESS_TIMEOUT_MS) {
      const fault = stopped.length > 0 && advisesRestore(findings) ? 'only a needless restore is left' : 'no step helps';
      throw new Violation('remedy', `${problem}, and ${fault}. synod why says${describe(findings)}`);
    }
  }
};
