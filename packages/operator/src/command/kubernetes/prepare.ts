import { formatList } from '../../text/format.js';
import type { AdminAddress } from '../../view/admin-address.js';
import { CliError, failure } from '../../view/cli-error.js';
import type { Invocation } from '../command-interface.js';
import { changePods } from './change-pods.js';
import { PodMembership } from './pod-membership.js';
import { fetchPods, podAddresses, respondingPods, type StatefulSet } from './pods.js';
import { readmit } from './reconcile.js';

const REPAIR = 'Repair the cluster first; "synod why" names the cause. If this update is the repair,';
const OVERRIDE = `${REPAIR} set the value forceUpdate to its revision: one more than the last in "helm history"`;
const RESTART = `${REPAIR} apply it together with replicas=0, and then set the previous number of replicas. The data stays. A rolling update or a rollback would stall, because no pod becomes ready without a majority`;

/** Throws `CliError` if the cluster that a restore is to create is already running. That restore would stop it, and change nothing. */
export const refuseRestoreInPlace = async ({ places }: Invocation, set: StatefulSet): Promise<void> => {
  const pods = await respondingPods(await podAddresses(places));
  if (pods.some(({ status }) => status.cluster === set.cluster))
    throw failure(
      `the cluster ${JSON.stringify(set.cluster)} is running, and a restore creates a new one. Set restore.cluster to a name that has not been used`,
      'CLUSTER_EXISTS',
    );
};

/** Throws `CliError` if no pod runs, or all that respond wait for a cluster. A rollback to the installation repeats the job that founds one. */
const refuseRefounding = async (addresses: readonly AdminAddress[]): Promise<void> => {
  // Pods that refuse the credentials of an earlier revision prove nothing.
  const pods = await respondingPods(addresses).catch(() => []);
  if (addresses.length === 0 || (pods.length > 0 && pods.every(({ status }) => status.foundingWait !== undefined)))
    throw failure(
      'no running pod has data, and this revision would found an empty cluster if the volumes are lost. Run "helm upgrade" with its values instead, or restore a backup',
      'NOT_FOUNDED',
    );
};

/** Makes a cluster ready for a change of its StatefulSet. Throws `CliError` if that change must not start. */
export const prepare = async (invocation: Invocation, set: StatefulSet): Promise<void> => {
  const { places, values, print } = invocation;
  const addresses = await podAddresses(places);
  if (values.existing) await refuseRefounding(addresses);
  if (addresses.length === 0) return print('no pod is running, so there is nothing to prepare');
  const pods = await fetchPods(addresses, set).catch((error: unknown) => {
    if (values.force && error instanceof CliError && ['SEVERAL_CLUSTERS', 'NOT_ALLOWED'].includes(error.code)) return [];
    throw error;
  });
  const membership = PodMembership.of(pods, set);
  if (membership === undefined) {
    if (values.force) return print('the members are unknown, so none is removed');
    if (set.replicas === 1 && addresses.length === 1) return print('the only pod is down, so the update may start');
    throw failure(`no pod reports the members, so the update does not start. ${RESTART}`, 'NOT_RUNNING');
  }
  const noMajority = membership.whyNoMajority();
  const remedy = noMajority === undefined ? OVERRIDE : RESTART;
  const noSpareVoter = values.force ? undefined : membership.whyNoSpareVoter();
  if (noSpareVoter !== undefined)
    throw failure(`the cluster cannot spare a voter for the update: ${noSpareVoter}. ${remedy}`, 'NO_SPARE_VOTER');
  if (values.force && noMajority === undefined) await readmit(invocation, set, pods, membership);
  const { surplus } = membership;
  if (surplus.length === 0) return print('the update may start');
  if (noMajority !== undefined)
    throw failure(`${formatList(surplus)} cannot be removed: ${noMajority}. Repair the cluster before you lower "replicas"`, 'NO_QUORUM');
  await changePods(invocation, pods, { change: 'remove', nodes: surplus }).catch((error: unknown) => {
    if (!(error instanceof CliError) || error.code !== 'NOT_ALLOWED') throw error;
    const command = `synod members remove ${surplus.join(' ')} --yes`;
    throw new CliError(error.exit, `${error.message}. Or run "${command}" in the pod ${set.name}-0, and upgrade again`, error.code);
  });
};
