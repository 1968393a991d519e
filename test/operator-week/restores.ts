import { backupCopy, memoryStorage, type RestoreResult, restoreNode, SynodError, topology } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { from, lastValueFrom, toArray } from 'rxjs';
import { isIntact, PROGRESS_TIMEOUT_MS, routesOf } from './availability-checks.js';
import type { Machine } from './deployed-cluster.js';
import { BACKUP_KEY, foreignBackup, restoreForeignBackup } from './foreign-backup.js';
import type { CopySpec, StepArguments } from './history.js';
import type { MemberFilter } from './membership-model.js';
import { type Copy, type OperatorWeek, Violation } from './operator-week.js';
import { hasRole, initialRolesOf } from './program.js';
import { RESTORE_REFUSALS } from './refusals.js';
import { installLines } from './switches.js';
import type { Volume } from './volume.js';
import type { Acknowledged } from './write-ledger.js';

/** Time for which the operator waits for a backup that need not succeed. */
const BACKUP_TIMEOUT_MS = 5000;

/** Takes a backup through the first running node. In a healthy cluster, that must succeed. */
export const takeBackup = async (week: OperatorWeek): Promise<void> => {
  const { cluster } = week;
  const source = routesOf(week).find(({ caller }) => week.isRunning(caller))?.caller;
  if (source === undefined) return;
  const { acknowledged } = week.ledger;
  const isChecked = isIntact(week, source);
  week.counts.backups++;
  if (isChecked) week.counts.checkedBackups++;
  let outcome: Uint8Array[] | Error | undefined;
  lastValueFrom(from(cluster.node(source).backup()).pipe(toArray())).then(
    (bytes) => (outcome = bytes),
    (error) => (outcome = error),
  );
  const timeoutMs = isChecked ? PROGRESS_TIMEOUT_MS : BACKUP_TIMEOUT_MS;
  for (const end = week.now + timeoutMs; outcome === undefined && week.now < end; week.run(50)) await new Promise(setImmediate);
  week.note(`back up through ${source}: ${Array.isArray(outcome) ? 'done' : (outcome ?? 'no answer')}`);
  if (Array.isArray(outcome)) {
    // The operator keeps the previous backup while the cluster may have lost writes.
    if (week.excusedGroups.size === 0) week.backup = { data: outcome, acknowledged, clusterId: cluster.node(source).status().identity };
  } else if (isChecked) throw new Violation('backup', `the backup of a healthy cluster has failed: ${outcome ?? 'no answer'}`);
};

/** Returns the volumes that `specs` name, if they exist and have data. */
export const volumesOf = (week: OperatorWeek, specs: readonly CopySpec[]): readonly Copy<Volume>[] =>
  specs.flatMap(({ node, of }) => {
    const { cluster, ledger, snapshots } = week;
    if (of === 'snapshot') return snapshots.get(node) ?? [];
    const data = of === 'volume' ? cluster.storages.get(node) : cluster.machines.get(node)?.unmounted.at(-1);
    return data === undefined || data.isOutdated || data.version === 0 ? [] : { data, acknowledged: ledger.acknowledged };
  });

/** Returns true if the restore asks the operator to confirm a loss in a group, as `SYNOD_RESTORE` does. */
const warnsOfLoss = ({ groups }: RestoreResult, group: string): boolean => {
  const report = groups.get(group)!;

  return !report.isQuorum || report.missing > 0 || report.onlyUntilBackup === true || report.outdatedCopies !== undefined;
};

/** Returns the groups of which `volumes` include the latest data of a quorum and of a replica. No warning excuses a loss in them. */
const completeGroups = ({ cluster, model, snapshots }: OperatorWeek, volumes: readonly Copy<Volume>[]): readonly string[] => {
  const latest = volumes.filter((copy) => ![...snapshots.values()].includes(copy));
  return cluster.groups.flatMap((spec) => {
    const isCopied: MemberFilter = (member) => latest.some(({ data }) => model.isDataOf(spec.name, member, data));
    const isReplica: MemberFilter = (member, configuration) => hasRole(member, 'acceptor') && isCopied(member, configuration);
    return model.isQuorum(spec, isCopied) && model.isMajority(spec, isCopied) && model.hasRole(spec, 'learner', isReplica) ? spec.name : [];
  });
};

/**
 * Returns the writes that a restore must keep: those of the backup and, unless it warns of a loss, those before the earliest copy. A copy that
 * another proves to be outdated does not count.
 */
const promisedWrites = (week: OperatorWeek, report: RestoreResult, volumes: readonly Copy<Volume>[], backup: Acknowledged | undefined) =>
  new Map(
    week.cluster.groups.map(({ name }) => {
      const isOutdated = ({ generation, starts }: Volume): boolean =>
        volumes.some(({ data }) => (data.knownStarts.get(`${name} ${generation}`) ?? 0) > starts);
      const lists = volumes.flatMap(({ data, acknowledged }) => (isOutdated(data) ? [] : [acknowledged.get(name) ?? []]));
      const ofVolumes =
        warnsOfLoss(report, name) || week.excusedGroups.has(name) ? [] : (lists.sort((a, b) => a.length - b.length)[0] ?? []);
      const ofBackup = backup?.get(name) ?? [];
      return [name, ofVolumes.length > ofBackup.length ? ofVolumes : ofBackup];
    }),
  );

/** Restores a cluster under a new name, as `docs/backup.md` describes. Returns the report, and leaves all nodes stopped. */
const restoreCluster = async (
  week: OperatorWeek,
  copies: readonly DataCopy[],
  listed = week.cluster.initial.nodes,
): Promise<RestoreResult> => {
  const { cluster } = week;
  const nodes = [...new Set([...listed, ...cluster.groups.flatMap(({ members = [] }) => members)])];
  const initial = topology(Object.fromEntries(initialRolesOf({ name: '', members: nodes }, cluster.initial).map((m) => [m.node, m.roles])));
  const targets = new Map<string, Volume>();
  for (const spec of cluster.groups)
    for (const role of ['learner', 'acceptor']) {
      const candidates = initialRolesOf(spec, initial).flatMap((member) => (hasRole(member, role) ? member.node : []));
      if (!candidates.some((node) => targets.has(node))) targets.set(candidates[0]!, cluster.newVolume(candidates[0]!));
    }
  const [self, ...others] = targets.keys();
  const otherNodes = Object.fromEntries(others.map((node) => [node, memoryStorage(targets.get(node))]));
  const name = `${cluster.name}2`;
  // The quorums of these groups fit only the initial voters, so the operator adds the others afterwards.
  const confirmFounders = listed !== cluster.initial.nodes || cluster.groups.some(({ quorums }) => quorums) || cluster.lines.size > 0;
  const options = { self: self!, name, cluster: initial, otherNodes, confirm: () => true, confirmFounders };
  const restoreWith = (lines: Machine['lines']): Promise<RestoreResult> =>
    restoreNode(options, copies, memoryStorage(targets.get(self!)), ...cluster.program({ lines }).values());
  const report = await restoreWith(cluster.lines).catch((error: unknown) => {
    if (!(error instanceof SynodError) || error.code !== 'CHANGED_PROTOCOL') throw error;
    // After a rollback, the error advises the program with `startedAs`, for the restore only.
    week.note(`refused: ${error.message}`);
    return restoreWith(new Map([...cluster.lines].map(([group, line]) => [group, line ?? {}])));
  });
  week.note(`restored ${[...targets.keys()]}: ${JSON.stringify([...report.groups])}`);
  Object.assign(cluster, { name, initial });
  cluster.storages.clear();
  for (const [node, volume] of targets) cluster.storages.set(node, volume);
  for (const machine of cluster.machines.values()) {
    machine.unmounted.length = 0;
    machine.forgetsJoin = false;
    installLines(week, machine, cluster.groups);
    machine.isRetired = !machine.isClient && !nodes.includes(machine.id);
  }
  return report;
};

const crashAll = (week: OperatorWeek): void => {
  for (const node of week.cluster.machines.keys()) week.crash(node);
};

/** Restores a stopped cluster, and confirms any loss. Returns false if the restore was refused for a documented reason. */
export const restore = async (week: OperatorWeek, volumes: readonly Copy<Volume>[], withBackup: boolean): Promise<boolean> => {
  const backup = withBackup ? week.backup : undefined;
  const copies = volumes.map(({ data }, i) => data.asCopy(`copy ${i + 1}`));
  week.note(`restore from ${copies.length} volumes${backup ? ' and the backup' : ''}`);
  const complete = completeGroups(week, volumes).filter((group) => !week.excusedGroups.has(group));
  const ofQuorums = [...week.ledger.acknowledged].filter(([group]) => complete.includes(group));
  try {
    const all = [...copies, ...(backup ? [backupCopy('backup', () => backup.data)] : [])];
    const report = await restoreCluster(week, all).catch((error: unknown) => {
      const members = /voters have changed.* SYNOD_PEERS=(\S+)/.exec((error as Error).message)?.[1]?.split(',');
      if (members === undefined) throw error;
      week.note(`refused: ${(error as Error).message}`);
      return restoreCluster(week, all, [...new Set([...week.cluster.initial.nodes, ...members.map((entry) => entry.split('=')[0]!)])]);
    });
    week.onRestored(new Map([...promisedWrites(week, report, volumes, backup?.acknowledged), ...ofQuorums]));
    return true;
  } catch (error) {
    const disks = volumes.map(({ data }) => data);
    const clusterIds = new Set([...disks, backup].flatMap((copy) => copy?.clusterId ?? []));
    const attempt = { cluster: week.cluster, volumes: disks, backup: backup?.acknowledged, clusterIds };
    if (!(error instanceof SynodError) || !RESTORE_REFUSALS.some(({ code, applies }) => code === error.code && applies(attempt)))
      throw new Violation('restore', `${(error as Error).stack}`);
    week.note(`refused: ${error.message}`);
    return false;
  }
};

/** Runs `work` while all nodes are stopped. Then it starts them, waits for the first start of a new cluster, and backs that up. */
export const withAllStopped = async <Result>(week: OperatorWeek, work: () => Promise<Result>): Promise<Result> => {
  crashAll(week);
  const result = await work();
  week.partition([]);
  for (const node of week.cluster.machines.keys()) week.start(node);
  week.run(5000);
  week.writeEverywhere();
  week.run(1000);
  if (week.backup === undefined) await takeBackup(week);
  return result;
};

/** Restores some nodes under the cluster's own name, beside whatever survives, and then recovers from that mistake with a proper restore. */
export const restoreInPlace = async (week: OperatorWeek, step: Readonly<StepArguments['restoreInPlace']>): Promise<void> => {
  const { cluster, founding } = week;
  if (founding === undefined || cluster.groups.length > cluster.deployment.groups.length) return;
  week.hasTwoClusters = true;
  for (const node of step.emptied) if (cluster.machines.has(node)) week.swapVolume(node);
  for (const node of step.restored.filter((each) => cluster.initial.nodes.includes(each))) {
    week.swapVolume(node);
    week.note(`restore ${node} under the same cluster name`);
    await restoreForeignBackup(cluster, node);
    founding.onRestored(node);
  }
  for (const node of [...step.order, ...cluster.machines.keys()]) {
    if (!week.start(node)) continue;
    week.run(step.pauseMs);
    week.writeEverywhere();
  }
  for (const side of [cluster.cutOff, []]) {
    week.partition(side);
    week.run(4000);
    week.writeEverywhere();
    week.run(250);
  }
  await withAllStopped(week, async () => {
    await restoreCluster(week, [await foreignBackup(cluster)]);
    week.onRestored(new Map(cluster.groups.map(({ name }) => [name, [BACKUP_KEY]])));
  });
};
