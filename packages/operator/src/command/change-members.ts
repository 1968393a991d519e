import { setTimeout as sleep } from 'node:timers/promises';
import { NEW_NODE_ADVICE } from '../diagnosis/initial-nodes.js';
import { withoutVote } from '../diagnosis/reachability.js';
import { withoutStrandedGroups } from '../diagnosis/stranded-groups.js';
import { changeDone, type MemberChange, mayLose, noMembers } from '../membership-change-text.js';
import { formatList, withCommands } from '../text/format.js';
import type { AdminAddress } from '../view/admin-address.js';
import { jsonLinesOf, sendRequest, throwIfError } from '../view/admin-http-client.js';
import { CliError, failure, isTransient } from '../view/cli-error.js';
import { type ClusterView, isBlocked, viewOf } from '../view/cluster-view.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import { votersOf } from '../voters-after-change.js';
import type { Invocation } from './command-interface.js';
import { interruptible } from './interrupt.js';
import { type MembershipView, membershipViews } from './membership-views.js';

/** Interval in ms for liveness probes of the contacted node, which sends nothing while a reconfiguration is waiting. */
const PROBE_INTERVAL_MS = 2_000;
/** Max time in ms to search for another running node when the one that is reporting a membership change stops responding. */
const FAILOVER_TIMEOUT_MS = 15_000;
/** Interval in ms between attempts to find another running node through which to continue a membership change. */
const FAILOVER_RETRY_MS = 500;

export interface RequestedChange {
  readonly change: MemberChange;
  readonly nodes: readonly string[];
  /** True for an addition that no person supervises. It waits until the majority does not depend on the new node. */
  readonly isAutomatic?: boolean;
}

/** A planned reconfiguration, as it is presented to the operator beforehand. */
interface Plan {
  readonly through: MembershipView;
  /** The voters after the change, sorted and comma-separated. */
  readonly voters: string;
  /** The prompt that the operator must confirm, if confirmation is needed. */
  readonly question?: string;
  /** A warning about the membership change, printed if the operator is not asked to confirm the change. */
  readonly remark?: string;
}

/** Runs a reconfiguration from the command line: asks for confirmation, submits the change, and reports progress until it completes. */
export const changeMembers = async (invocation: Invocation, requestedChange: RequestedChange, signal?: AbortSignal): Promise<void> => {
  const { change, nodes } = requestedChange;
  const { values, print } = invocation;
  const answers = await fetchStatuses(invocation.places);
  const views = membershipViews(answers);
  const { list, leaving } = pickContact(views, nodes);
  const names = list.map(({ node }) => node);
  const nonMembersError = change === 'add' ? undefined : noMembers(nodes, [...names, ...leaving]);
  if (nonMembersError !== undefined)
    throw failure(
      `${nonMembersError}. Nothing was changed${change === 'replace' ? '; "synod members add" adds new nodes' : ''}`,
      'NO_MEMBER',
    );
  const unproven = viewOf(answers).nodes.find(({ name, status }) => nodes.includes(name) && status?.isProgramUnproven);
  // The second node is already listed if its addition was interrupted between two groups.
  const resumesSecondNode = names.length === 2 && nodes.length === 1 && nodes.every((node) => names.includes(node));
  const growsSingleNode = change === 'add' && (names.length === 1 || resumesSecondNode);
  if (requestedChange.isAutomatic && growsSingleNode && unproven !== undefined)
    throw failure(`the only voter would depend on ${unproven.name}, so its program must first run for some seconds`);
  const cluster = withoutStrandedGroups(viewOf(answers));
  for (const { name: group } of cluster.groups.filter(isBlocked))
    print(values.json ? JSON.stringify({ group, waitsFor: NO_MAJORITY }) : `group ${group}: ${NO_MAJORITY}`);
  // The leader cannot distinguish a node whose messages are refused from one that is down.
  if (change === 'add' && !values.json && cluster.nodes.some(({ status }) => status?.refusal !== undefined))
    print(`warning: a node has recently refused messages. If the change waits, run "synod why". ${NEW_NODE_ADVICE}`);
  const plan = await confirmPlan(invocation, requestedChange, planOf(views, invocation, requestedChange));
  const roles = values.roles?.split(',');
  const body = {
    ...(change !== 'change' && { [change]: nodes }),
    ...(roles && { roles: Object.fromEntries(nodes.map((node) => [node, roles])) }),
    ...(values.quorums !== undefined && { quorums: values.quorums }),
    // Set `force` automatically when adding to a single-node cluster, because the node refuses to grow such a cluster without it.
    force: values.force === true || growsSingleNode,
  };
  await interruptible((interrupted) =>
    runChange(invocation, requestedChange, plan, body, signal ? AbortSignal.any([interrupted, signal]) : interrupted),
  );
  if (change === 'replace' && !values.json)
    for (const node of nodesWithLostData(cluster).filter((node) => names.includes(node) && !nodes.includes(node)))
      print(
        `warning: ${node} had no vote when this command started, because its data was lost or replaced. If "synod why" still reports that, run "synod members replace ${node}"`,
      );
};

/** Returns the responding nodes that have no vote because their data was lost. For an intended non-voter, the finding is only a note. */
const nodesWithLostData = (cluster: ClusterView): readonly string[] => [
  ...new Set(withoutVote(cluster).flatMap(({ code, weight, nodes = [] }) => (code === 'NO_VOTE' && weight !== 'note' ? nodes : []))),
];

/**
 * Picks the node to contact: preferably a running one that the change does not affect. A node that is leaving could not report the outcome,
 * and one that is starting makes no changes.
 */
const pickContact = (views: readonly [MembershipView, ...MembershipView[]], nodes: readonly string[]): MembershipView =>
  views.find(({ node, runs: isRunning }) => isRunning && !nodes.includes(node)) ?? views[0];

const planOf = (
  views: readonly [MembershipView, ...MembershipView[]],
  { values }: Invocation,
  { change, nodes }: RequestedChange,
): Plan => {
  const contact = pickContact(views, nodes);
  const { before, after } = votersOf(contact.list, change, nodes, values.roles?.split(','));
  const quorumWarning = values.quorums && `The quorums will be ${values.quorums}, which determines how many voters may be down.`;
  const toleranceWarning = !quorumWarning && after.length > 0 && after.length !== before.length ? mayLose(after) : undefined;
  const isHarmless = (change === 'add' || change === 'change') && after.length >= before.length && !quorumWarning;
  const voters = [...after].sort().join();
  if (!values.yes && (!isHarmless || values.force))
    return {
      through: contact,
      voters,
      question: [nodes.length > 0 && describeConsequences(change, nodes, values.force === true), quorumWarning, toleranceWarning]
        .filter(Boolean)
        .join(' '),
    };
  return {
    through: contact,
    voters,
    ...(toleranceWarning !== undefined && after.length < 3 && !values.json && { remark: toleranceWarning }),
  };
};

/**
 * Asks for confirmation. If the members change while the prompt is open, the confirmed plan is outdated, so the new plan must be confirmed
 * too.
 */
const confirmPlan = async (invocation: Invocation, requestedChange: RequestedChange, first: Plan): Promise<Plan> => {
  let plan = first;
  let shown: string | undefined;
  while (plan.question !== undefined && plan.voters !== shown) {
    await invocation.confirm(shown === undefined ? plan.question : `The members have changed in the meantime. ${plan.question}`);
    shown = plan.voters;
    plan = planOf(membershipViews(await fetchStatuses(invocation.places)), invocation, requestedChange);
  }
  if (plan.remark !== undefined) invocation.print(plan.remark);
  return plan;
};

const NO_MAJORITY =
  'nothing can be decided now, so the change waits until a majority of the voting nodes responds: start them. If their disks are permanently lost, see "synod recover"';

/** Submits the change and reports its progress until it completes. Fails over to another node if the contacted one goes away. */
const runChange = async (
  invocation: Invocation,
  requestedChange: RequestedChange,
  confirmedPlan: Plan,
  body: object,
  interrupted: AbortSignal,
): Promise<void> => {
  const { values, print } = invocation;
  const printed = new Set<string>();
  let plan = confirmedPlan;
  for (;;) {
    const { place: address } = plan.through;
    const isDone = await runChangeAt(
      invocation,
      address,
      requestedChange.isAutomatic ? '/members?automatic' : '/members',
      body,
      printed,
      interrupted,
    );
    if (isDone) {
      if (!values.json) print(changeDone(requestedChange.change, requestedChange.nodes));
      return;
    }
    if (interrupted.aborted) throw failure(INTERRUPTED_MESSAGE, 'INTERRUPTED');
    const views = await awaitRunningNode(invocation, address, requestedChange, interrupted);
    if (interrupted.aborted) throw failure(INTERRUPTED_MESSAGE, 'INTERRUPTED');
    const next = planOf(views, invocation, requestedChange);
    // Submitting the same membership change to another node only resumes its progress reports. But if the change would now lead to other
    // voters, the operator must confirm it again.
    plan = next.voters === plan.voters ? next : await confirmPlan(invocation, requestedChange, next);
    const { node } = plan.through;
    if (values.json) print(JSON.stringify({ gone: address.text, through: node }));
    else print(`the node at ${address.text} stopped responding; continuing through ${node}`);
  }
};

/**
 * Submits the membership change to one node, and prints its progress. Returns true if it completed, or false if the node went away. Throws
 * `CliError` if the node refuses the change.
 */
const runChangeAt = async (
  { token, values, print }: Invocation,
  address: AdminAddress,
  path: string,
  body: object,
  printed: Set<string>,
  interrupted: AbortSignal,
): Promise<boolean> => {
  const gone = new AbortController();
  const signal = AbortSignal.any([interrupted, gone.signal]);
  const probeTimer = setInterval(() => {
    sendRequest(address, '/livez', { signal }).then(
      (answer) => answer.resume(),
      () => gone.abort(),
    );
  }, PROBE_INTERVAL_MS);
  try {
    for await (const line of jsonLinesOf(address, await sendRequest(address, path, { method: 'POST', body, token, signal }))) {
      throwIfError(line);
      const { group, waitsFor, done } = line as { readonly group?: string; readonly waitsFor?: string; readonly done?: true };
      const text = `${group} ${waitsFor}`;
      if (values.json) print(JSON.stringify(line));
      else if (waitsFor !== undefined && !printed.has(text)) print(`group ${group}: ${withCommands(waitsFor)}`);
      printed.add(text);
      if (done === true) return true;
    }
  } catch (error) {
    if (error instanceof CliError && !isTransient(error) && !signal.aborted) throw error;
  } finally {
    clearInterval(probeTimer);
    gone.abort();
  }
  return false;
};

/** Polls until a running node responds, and returns all responding nodes. Throws `CliError` on timeout. */
const awaitRunningNode = async (
  { places: addresses }: Invocation,
  { text }: AdminAddress,
  { nodes }: RequestedChange,
  signal: AbortSignal,
): Promise<readonly [MembershipView, ...MembershipView[]]> => {
  const deadline = performance.now() + FAILOVER_TIMEOUT_MS;
  for (;;) {
    const views = await fetchStatuses(addresses, signal).then(membershipViews, (error): undefined => {
      if (!(error instanceof CliError)) throw error;
    });
    if (views !== undefined && pickContact(views, nodes).runs) return views;
    if (signal.aborted || performance.now() > deadline)
      throw failure(
        `the node at ${text} stopped responding, and no other node responds${addresses.length === 1 ? ' (only one address was given; pass several with --at HOST:PORT,HOST:PORT)' : ''}. A change that has started continues: run the same command again once a node responds`,
        'NODE_GONE',
      );
    await sleep(FAILOVER_RETRY_MS, undefined, { signal }).catch(() => undefined);
  }
};

/**
 * The message shown when Ctrl-C interrupts a membership change, which continues in the cluster. Groups are reconfigured one after another.
 * A group abandons the change unless it is in the group's log within 10 minutes, the timeout of the node's `changeMembers`.
 */
const INTERRUPTED_MESSAGE =
  'interrupted. The change continues in the group that was reported last; if it cannot start within 10 minutes, it is abandoned. "synod members" shows its result. Run the same command again to wait for it, and to change the remaining groups';

const describeConsequences = (change: MemberChange, nodes: readonly string[], force: boolean): string => {
  const nodeList = formatList(nodes);
  const means = {
    add: `${nodeList} will join the cluster.`,
    change: `${nodeList} will get new roles.`,
    remove: `${nodeList} will no longer vote, and the remaining nodes must form a quorum.`,
    replace: `${nodeList} will rejoin with the current data; the previous data can never vote again.`,
  }[change];
  return force
    ? `${means} With --force: if the new nodes are lost before the change completes, the members can never be changed again.`
    : means;
};
