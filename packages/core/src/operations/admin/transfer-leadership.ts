import {
  concat,
  defer,
  EMPTY,
  filter,
  first,
  ignoreElements,
  map,
  type Observable,
  of,
  takeWhile,
  tap,
  throwError,
  timeout,
  timer,
} from 'rxjs';
import type { Address } from '../../actor/address.js';
import type { TransferLeadershipOptions } from '../../api/admin-options.js';
import { callDeadline } from '../../consensus/call-options.js';
import { RefusedError } from '../../errors.js';
import type { ObservedGauges } from '../../status/log-gauges.js';
import { oneLine } from '../../text/sanitize-line.js';
import type { NodeStopping, TransferBlockedReason, TransferLeadership } from '../../wiring/protocol.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import { type AdminContext, checkOptions, formatGroupNames, groupsNamed, matchingRoles } from './admin-context.js';

const OPTION_NAMES: readonly string[] = ['to', 'groups', 'deadline'] satisfies readonly (keyof TransferLeadershipOptions)[];

/** Interval in ms at which a node polls for the progress of a leadership transfer, or of its final snapshots when it stops. */
const LEADER_POLL_INTERVAL_MS = 5;
/** Time in ms that a stopping node waits after it steps down, so that its handover message to the next leader can be sent. */
const SEND_GRACE_MS = 5;
/** The part of a leadership transfer's deadline, in ms, that is reserved for the successor's election. */
const ELECTION_RESERVE_MS = 1000;
/** Max time in ms that a stopping node waits for another node to catch up enough to take over as leader. */
const FIND_SUCCESSOR_TIMEOUT_MS = 200;
/** Max number of reasons listed in a `NO_SUCCESSOR` error. */
const MAX_LISTED_REASONS = 3;
/** Time in ms without progress, as on a hung disk, after which a stopping node abandons its final snapshots. */
const SAVE_STALL_TIMEOUT_MS = 30_000;

/** Returns whether the node is drained after a transfer with these options, or undefined if that does not change. */
const drainAfter = ({ to, groups }: TransferLeadershipOptions, self: string): boolean | undefined => {
  if (to === self) return false;
  return to === undefined && groups === undefined ? true : undefined;
};

/** Validates the options, and begins or ends the node's drain. Call it once, before `transferLeadership$` runs in any thread. */
export const updateDrain = (
  self: string,
  drain: { readonly isDrained: boolean; setDrained(isDrained: boolean): void } | undefined,
  options: TransferLeadershipOptions,
): TransferRequest => {
  checkOptions(options, OPTION_NAMES);
  callDeadline(0, options.deadline);
  if (options.to === self && (drain?.isDrained !== true || options.groups !== undefined))
    throw new RefusedError('NO_SUCCESSOR', `node ${self} cannot transfer leadership to itself. Call this on the leader`);
  const isDrained = drainAfter(options, self);
  if (isDrained !== undefined) drain?.setDrained(isDrained);
  return { ...options, isDrained };
};

type TransferRequest = TransferLeadershipOptions & Pick<TransferLeadership, 'isDrained'>;

/**
 * Leadership transfer: hands the groups over to other nodes, and completes once those nodes have become leaders. Emits a map from each
 * group to its new leader.
 */
export const transferLeadership$ = (node: AdminContext, options: TransferRequest): Observable<ReadonlyMap<string, string>> =>
  defer(() => {
    const { to, groups: names, isDrained } = options;
    const deadline = callDeadline(0, options.deadline);
    const { self } = node.identity;
    const named = groupsNamed(node, names);
    const led = to === self ? [] : ledBy(node, named);
    const within = Math.max(deadline / 2, deadline - ELECTION_RESERVE_MS);
    const request: TransferLeadership = {
      kind: 'synod:transferLeadership',
      to,
      within,
      otherwise: 'stay',
      ...(isDrained !== undefined && { isDrained }),
    };
    requestTransfer(node, isDrained === undefined ? led : named, request);
    if (led.length === 0) return of(new Map<string, string>());
    return timer(LEADER_POLL_INTERVAL_MS, LEADER_POLL_INTERVAL_MS, node.scheduler).pipe(
      // This node keeps leading while it waits for a successor, so that the successor can catch up.
      filter(() => !led.some((each) => awaitsSuccessor(node, each, request))),
      map((_, polls) => {
        const leaders = new Map(led.map((each) => [each.group.name, node.leaderOf(each)]));
        const stillLed = led.filter(({ group }) => leaders.get(group.name) === self);
        // The wait for successors is over, so a group that this node still leads at the first poll has found none.
        if (polls === 0 && stillLed.length > 0) throw noSuccessorError(node, stillLed, request);
        return leaders;
      }),
      filter((leaders) => [...leaders.values()].every((leader) => leader !== undefined && leader !== self)),
      first(),
      tap((leaders) => {
        const [group, leader] = [...leaders].find(([, leader]) => to !== undefined && leader !== to) ?? [];
        if (group !== undefined)
          throw new RefusedError(
            'ANOTHER_LEADS',
            `node ${leader} leads group ${group} now, instead of ${to}. Repeat the call on that node`,
          );
      }),
      map((leaders) => leaders as ReadonlyMap<string, string>),
      timeout({
        first: deadline,
        scheduler: node.scheduler,
        with: () =>
          throwError(
            () =>
              new RefusedError(
                'UNAVAILABLE',
                `${oneLine(to ?? 'another node')} does not lead ${formatGroupNames(led.map(({ group }) => group.name))} after ${deadline} ms. A leader will be elected as soon as a majority answers`,
              ),
          ),
      }),
    );
  });

/**
 * Prepares a graceful stop: transfers leadership without waiting for the new leaders, and then writes a snapshot of every group. Completes
 * when the snapshots are durable, or stop making progress.
 */
export const prepareStop$ = (node: AdminContext): Observable<never> => concat(stepDown$(node), saveSnapshots$(node));

const stepDown$ = (node: AdminContext): Observable<never> =>
  defer(() => {
    const led = ledBy(node, node.groups);
    const request: TransferLeadership = {
      kind: 'synod:transferLeadership',
      to: undefined,
      within: FIND_SUCCESSOR_TIMEOUT_MS,
      otherwise: 'leave',
    };
    // Followers receive the request too, so that they stop requesting leadership.
    requestTransfer(node, node.groups, request);
    if (led.length === 0) return EMPTY;
    return concat(
      timer(LEADER_POLL_INTERVAL_MS, LEADER_POLL_INTERVAL_MS, node.scheduler).pipe(
        takeWhile(
          (polls) =>
            polls < (2 * FIND_SUCCESSOR_TIMEOUT_MS) / LEADER_POLL_INTERVAL_MS && led.some((each) => awaitsSuccessor(node, each, request)),
        ),
      ),
      timer(SEND_GRACE_MS, node.scheduler),
    ).pipe(ignoreElements());
  });

const saveSnapshots$ = (node: AdminContext): Observable<never> =>
  defer(() => {
    const { system, scheduler } = node;
    const saving = node.groups.flatMap((group) => matchingRoles(node, group, ({ savesState }) => savesState));
    const message: NodeStopping = { kind: 'synod:nodeStopping' };
    // Use `deliverLocal` because `deliver` drops the message if the queue is full.
    for (const role of saving) system.deliverLocal({ from: role, to: role, message });
    let last = { progress: 0, poll: 0 };
    return timer(0, LEADER_POLL_INTERVAL_MS, scheduler).pipe(
      takeWhile((poll) => {
        const gauges = saving.map((role): ObservedGauges => system.gauges(role));
        const progress = gauges.reduce((sum, { saving, saveProgress = 0 }) => sum + Number(saveProgress) + (saving ? 0 : 1), 0);
        if (progress !== last.progress) last = { progress, poll };
        // Measure the time without snapshot progress in polls, not on the clock, so that a pause of the whole process does not look like a
        // hung disk.
        return gauges.some(({ saving }) => saving === true) && poll - last.poll < SAVE_STALL_TIMEOUT_MS / LEADER_POLL_INTERVAL_MS;
      }),
      ignoreElements(),
    );
  });

const ledBy = (node: AdminContext, groups: readonly ResolvedGroup[]): readonly ResolvedGroup[] =>
  groups.filter((each) => rolesThatLead(node, each).length > 0 && node.leaderOf(each) === node.identity.self);

const blockedReasons = (node: AdminContext, group: ResolvedGroup, request: TransferLeadership): readonly (string | undefined)[] =>
  rolesThatLead(node, group).map((role) => {
    const gauges: ObservedGauges = node.system.gauges(role);
    const blockedReason = gauges['synod:transferBlockedReason'] as TransferBlockedReason | undefined;
    // Some protocols' leaders do not report why a transfer is blocked; they step down immediately or not at all. Use a default reason.
    return blockedReason === undefined ? 'no other eligible node responds' : blockedReason(request);
  });

/** True if a leadership transfer is still pending: this node leads the group, and is waiting for the next leader to catch up. */
const awaitsSuccessor = (node: AdminContext, group: ResolvedGroup, request: TransferLeadership): boolean =>
  node.leaderOf(group) === node.identity.self && blockedReasons(node, group, request).includes(undefined);

const requestTransfer = (node: AdminContext, groups: readonly ResolvedGroup[], message: TransferLeadership): void => {
  for (const each of groups) for (const role of rolesThatLead(node, each)) node.system.deliver({ from: role, to: role, message });
};

const rolesThatLead = (node: AdminContext, group: ResolvedGroup): readonly Address[] =>
  matchingRoles(node, group, ({ handsOver }) => handsOver);

/** Returns the `NO_SUCCESSOR` error. `stillLed` are the groups that this node continues to lead. */
const noSuccessorError = (node: AdminContext, stillLed: readonly ResolvedGroup[], request: TransferLeadership): RefusedError => {
  const reasons = new Set(stillLed.flatMap((each) => blockedReasons(node, each, request)));
  return new RefusedError(
    'NO_SUCCESSOR',
    `node ${node.identity.self} remains the leader of ${formatGroupNames(stillLed.map(({ group }) => group.name))}: ${[...reasons].slice(0, MAX_LISTED_REASONS).join('; ')}`,
  );
};
