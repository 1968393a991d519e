import { setTimeout as sleep } from 'node:timers/promises';
import { changeDone, type MemberChange, mayLose, noMembers } from '../member-messages.js';
import { votersOf } from '../voters.js';
import type { AdminAddress } from './admin-address.js';
import { CliError, EXIT, type Exit, isTransient } from './cli-error.js';
import { isBlocked, viewOf } from './cluster/cluster-view.js';
import { fetchStatuses } from './cluster/fetch-statuses.js';
import type { Invocation } from './command.js';
import { formatList, withCommands } from './format.js';
import { interruptible } from './interrupt.js';
import { type MembershipView, membershipViews } from './known-members.js';
import { linesOf, sendRequest, throwIfError } from './request.js';

/** Interval in ms for liveness probes of the contacted node, which sends nothing while a reconfiguration is waiting. */
const PROBE_INTERVAL_MS = 2_000;
/** Max time in ms to search for another node to fail over to. */
const FAILOVER_TIMEOUT_MS = 15_000;
/** Interval in ms between attempts to find another node. */
const FAILOVER_RETRY_MS = 500;

/** A requested membership change. */
export interface RequestedChange {
  readonly change: MemberChange;
  readonly nodes: readonly string[];
}

/** A planned reconfiguration, as it is presented to the operator beforehand. */
interface Plan {
  readonly through: MembershipView;
  /** The voters after the change, sorted and comma-separated. */
  readonly voters: string;
  /** The prompt that the operator must confirm, if confirmation is needed. */
  readonly question?: string;
  /** A warning to print if no confirmation is needed. */
  readonly remark?: string;
}

/** Runs a reconfiguration from the command line: asks for confirmation, submits the change, and reports progress until it completes. */
export const changeMembers = async (invocation: Invocation, requestedChange: RequestedChange): Promise<Exit> => {
  const { change, nodes } = requestedChange;
  const { values, say } = invocation;
  const answers = await fetchStatuses(invocation.places);
  const known = membershipViews(answers);
  const { list, leaving } = asked(known, nodes);
  const names = list.map(({ node }) => node);
  const strangers = change === 'add' ? undefined : noMembers(nodes, [...names, ...leaving]);
  if (strangers !== undefined)
    throw new CliError(
      EXIT.wrong,
      `${strangers}. Nothing was changed${change === 'replace' ? '; "synod members add" adds new nodes' : ''}`,
      'NO_MEMBER',
    );
  for (const { name: group } of viewOf(answers).groups.filter(isBlocked))
    say(values.json ? JSON.stringify({ group, waitsFor: NO_MAJORITY }) : `group ${group}: ${NO_MAJORITY}`);
  const plan = await agreed(invocation, requestedChange, planOf(known, invocation, requestedChange));
  const roles = values.roles?.split(',');
  const body = {
    ...(change !== 'change' && { [change]: nodes }),
    ...(roles && { roles: Object.fromEntries(nodes.map((node) => [node, roles])) }),
    // A single-node cluster can grow only with `force`.
    force: values.force === true || (change === 'add' && names.length === 1),
  };
  return interruptible((interrupted) => follow(invocation, requestedChange, plan, body, interrupted));
};

/**
 * Picks the node to contact: preferably a running one that the change does not affect. A node that is leaving could not report the outcome,
 * and one that is starting makes no changes.
 */
const asked = (known: readonly [MembershipView, ...MembershipView[]], nodes: readonly string[]): MembershipView =>
  known.find(({ node, runs }) => runs && !nodes.includes(node)) ?? known[0];

const planOf = (
  known: readonly [MembershipView, ...MembershipView[]],
  { values }: Invocation,
  { change, nodes }: RequestedChange,
): Plan => {
  const through = asked(known, nodes);
  const { before, after } = votersOf(through.list, change, nodes, values.roles?.split(','));
  const loses = after.length > 0 && after.length !== before.length ? mayLose(after) : undefined;
  const isHarmless = (change === 'add' || change === 'change') && after.length >= before.length;
  const voters = [...after].sort().join();
  if (!values.yes && (!isHarmless || values.force))
    return { through, voters, question: [whatItMeans(change, nodes, values.force === true), loses].filter(Boolean).join(' ') };
  return { through, voters, ...(loses !== undefined && after.length < 3 && !values.json && { remark: loses }) };
};

/**
 * Asks for confirmation. If the members change while the prompt is open, the confirmed plan is outdated, so the new plan must be confirmed
 * too.
 */
const agreed = async (invocation: Invocation, requestedChange: RequestedChange, first: Plan): Promise<Plan> => {
  let plan = first;
  let shown: string | undefined;
  while (plan.question !== undefined && plan.voters !== shown) {
    await invocation.confirm(shown === undefined ? plan.question : `The members have changed in the meantime. ${plan.question}`);
    shown = plan.voters;
    plan = planOf(membershipViews(await fetchStatuses(invocation.places)), invocation, requestedChange);
  }
  if (plan.remark !== undefined) invocation.say(plan.remark);
  return plan;
};

const NO_MAJORITY =
  'nothing can be decided now, so the change waits until a majority of the voting nodes responds: start them. If their disks are permanently lost, see "synod recover"';

/** Submits the change and reports its progress until it completes. Fails over to another node if the contacted one goes away. */
const follow = async (
  invocation: Invocation,
  requestedChange: RequestedChange,
  agreedTo: Plan,
  body: object,
  interrupted: AbortSignal,
): Promise<Exit> => {
  const { values, say } = invocation;
  const told = new Set<string>();
  let plan = agreedTo;
  for (;;) {
    const { place } = plan.through;
    const isDone = await followAt(invocation, place, body, told, interrupted);
    if (isDone) {
      if (!values.json) say(changeDone(requestedChange.change, requestedChange.nodes));
      return EXIT.well;
    }
    if (interrupted.aborted) throw new CliError(EXIT.wrong, INTERRUPTED_MESSAGE, 'INTERRUPTED');
    const known = await others(invocation, place, requestedChange, interrupted);
    if (interrupted.aborted) throw new CliError(EXIT.wrong, INTERRUPTED_MESSAGE, 'INTERRUPTED');
    const next = planOf(known, invocation, requestedChange);
    // Resubmitting the same change reports its progress. If the resulting voters differ, it is a different change and needs confirmation.
    plan = next.voters === plan.voters ? next : await agreed(invocation, requestedChange, next);
    const { node } = plan.through;
    if (values.json) say(JSON.stringify({ gone: place.text, through: node }));
    else say(`the node at ${place.text} stopped responding; continuing through ${node}`);
  }
};

/**
 * Follows the change through one node. Returns true if it completed, or false if the node went away. Throws `CliError` if the node refuses
 * the change.
 */
const followAt = async (
  { token, values, say }: Invocation,
  place: AdminAddress,
  body: object,
  told: Set<string>,
  interrupted: AbortSignal,
): Promise<boolean> => {
  const gone = new AbortController();
  const signal = AbortSignal.any([interrupted, gone.signal]);
  const watch = setInterval(() => {
    sendRequest(place, '/livez', { signal }).then(
      (answer) => answer.resume(),
      () => gone.abort(),
    );
  }, PROBE_INTERVAL_MS);
  try {
    for await (const line of linesOf(place, await sendRequest(place, '/members', { method: 'POST', body, token, signal }))) {
      throwIfError(line);
      const { group, waitsFor, done } = line as { readonly group?: string; readonly waitsFor?: string; readonly done?: true };
      const text = `${group} ${waitsFor}`;
      if (values.json) say(JSON.stringify(line));
      else if (waitsFor !== undefined && !told.has(text)) say(`group ${group}: ${withCommands(waitsFor)}`);
      told.add(text);
      if (done === true) return true;
    }
  } catch (error) {
    if (error instanceof CliError && !isTransient(error) && !signal.aborted) throw error;
  } finally {
    clearInterval(watch);
    gone.abort();
  }
  return false;
};

/** Polls until a running node responds, and returns all responding nodes. Throws `CliError` on timeout. */
const others = async (
  { places }: Invocation,
  { text }: AdminAddress,
  { nodes }: RequestedChange,
  signal: AbortSignal,
): Promise<readonly [MembershipView, ...MembershipView[]]> => {
  const end = performance.now() + FAILOVER_TIMEOUT_MS;
  for (;;) {
    const known = await fetchStatuses(places, signal).then(membershipViews, (error): undefined => {
      if (!(error instanceof CliError)) throw error;
    });
    if (known !== undefined && asked(known, nodes).runs) return known;
    if (signal.aborted || performance.now() > end)
      throw new CliError(
        EXIT.wrong,
        `the node at ${text} stopped responding, and no other node responds${places.length === 1 ? ' (only one address was given; pass several with --at HOST:PORT,HOST:PORT)' : ''}. A change that has started continues: run the same command again once a node responds`,
        'NODE_GONE',
      );
    await sleep(FAILOVER_RETRY_MS, undefined, { signal }).catch(() => undefined);
  }
};

/**
 * The message shown after an interrupt. Each group tries for 10 minutes, like the node's `changeMembers`, and completes a change that is in
 * its log by then. The remaining groups are asked only after that group is done.
 */
const INTERRUPTED_MESSAGE =
  'interrupted. The change continues in the group that was reported last; if it cannot start within 10 minutes, it is abandoned. "synod members" shows its result. Run the same command again to wait for it, and to change the remaining groups';

const whatItMeans = (change: MemberChange, nodes: readonly string[], force: boolean): string => {
  const who = formatList(nodes);
  const means = {
    add: `${who} will join the cluster.`,
    change: `${who} will get new roles.`,
    remove: `${who} will no longer vote, and the remaining nodes must form a quorum.`,
    replace: `${who} will rejoin with the current data; the previous data can never vote again.`,
  }[change];
  return force
    ? `${means} With --force: if the new nodes are lost before the change completes, the members can never be changed again.`
    : means;
};
