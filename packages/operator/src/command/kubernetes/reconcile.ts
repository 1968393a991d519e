import { setTimeout as sleep } from 'node:timers/promises';
import { formatList } from '../../text/format.js';
import { CliError } from '../../view/cli-error.js';
import type { Invocation } from '../command-interface.js';
import { changePods } from './change-pods.js';
import { PodMembership } from './pod-membership.js';
import { fetchPods, type Pod, podAddresses, podNames, type StatefulSet } from './pods.js';

const POLL_INTERVAL_MS = 1_000;
/** Max time in ms for which additions delay a rollback. A pod that is being deleted still responds, but never completes its addition. */
const READMIT_TIMEOUT_MS = 60_000;

const isRunning = (pods: readonly Pod[], node: string): boolean =>
  pods.some(({ status }) => status.node === node && status.state === 'running');

/** Adds one pod, since a cluster cannot double in one change. It waits while the majority would depend on that pod. */
const addPod = (invocation: Invocation, pods: readonly Pod[], node: string, signal?: AbortSignal): Promise<void> =>
  changePods(invocation, pods, { change: 'add', nodes: [node], isAutomatic: true }, signal);

/**
 * Adds the running pods that a failed scale-down has removed. A rollback does not run `reconcile` again if the previous release's job still
 * exists. A failure is only printed, because the rollback may be its remedy.
 */
export const readmit = async (
  invocation: Invocation,
  set: StatefulSet,
  pods: readonly Pod[],
  { members }: PodMembership,
): Promise<void> => {
  const signal = AbortSignal.timeout(READMIT_TIMEOUT_MS);
  try {
    for (const node of podNames(set)) if (isRunning(pods, node) && !members.includes(node)) await addPod(invocation, pods, node, signal);
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    invocation.print(`not all pods were added: ${error.message}. If one stays unready, upgrade again, or use "synod members add"`);
  }
};

/**
 * Makes the pods of a StatefulSet the members, and resolves once they are.
 *
 * The next release may start before this one is complete. To leave its changes alone, only members that are surplus at the beginning are
 * removed, and a pod that has been seen as a member is not added again. The removal waits for the pods to stop, which they never do if
 * Kubernetes has refused the StatefulSet.
 */
export const reconcile = async (invocation: Invocation, set: StatefulSet): Promise<void> => {
  const missing = new Set(podNames(set));
  /** The pods whose addition has started. They are listed as members before all groups have changed, but are not ready until then. */
  const adding = new Set<string>();
  let surplus: readonly string[] | undefined;

  /** Makes the changes that are possible now. Returns the reason to wait, if any. */
  const step = async (): Promise<string | undefined> => {
    const pods = await fetchPods(await podAddresses(invocation.places), set);
    const membership = PodMembership.of(pods, set);
    if (membership === undefined) return 'no pod is running yet';
    const noMajority = membership.whyNoMajority();
    if (noMajority !== undefined) return noMajority;
    for (const { status } of pods) if (status.notReady === undefined) adding.delete(status.node);
    for (const node of membership.members) if (!adding.has(node)) missing.delete(node);
    surplus = membership.surplus.filter((node) => surplus?.includes(node) ?? true);
    if (surplus.some((node) => isRunning(pods, node))) return `${formatList(surplus)} must stop`;
    if (surplus.length > 0) await changePods(invocation, pods, { change: 'remove', nodes: surplus });
    surplus = [];
    const node = [...missing].find((name) => isRunning(pods, name));
    if (node !== undefined) {
      adding.add(node);
      await addPod(invocation, pods, node);
      missing.delete(node);
    }
    return missing.size === 0 ? undefined : `${formatList([...missing])} must join`;
  };

  await repeatUntilDone(invocation, step);
  invocation.print(`all ${set.replicas} pods are members`);
};

/** Repeats `step` for as long as it returns a reason to wait, or fails with `CliError`. Prints each new reason. */
export const repeatUntilDone = async ({ print }: Invocation, step: () => Promise<string | undefined>): Promise<void> => {
  for (let printed: string | undefined; ;) {
    const reason = await step().catch((error: unknown) => {
      if (error instanceof CliError && error.code !== 'INTERRUPTED') return error.message;
      throw error;
    });
    if (reason === undefined) return;
    if (reason !== printed) print(`waiting: ${reason}`);
    printed = reason;
    await sleep(POLL_INTERVAL_MS);
  }
};
