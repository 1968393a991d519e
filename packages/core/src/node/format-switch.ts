import { defer, first, map, type Observable, tap, timeout, timer } from 'rxjs';
import type { SwitchFormatOptions } from '../api/admin-options.js';
import type { FormatSwitchStatus } from '../api/node-status.js';
import { NODE_METADATA, type RefreshMetadata } from '../cluster/messages/node-metadata.js';
import { callDeadline } from '../consensus/call-options.js';
import { Kind } from '../consensus/multi-paxos/messages/kinds.js';
import type { SwitchFormat } from '../consensus/multi-paxos/messages.js';
import { RefusedError } from '../errors.js';
import { processEnvironment } from '../node-process.js';
import {
  type AdminContext,
  checkOptions,
  formatGroupNames,
  groupsNamed,
  leads,
  notLeadingError,
} from '../operations/admin/admin-context.js';
import { CONFIRMED_FORMAT, OLDEST_LIVE_FORMAT } from '../replication/log/entry.js';
import type { ObservedRoles } from '../status/log-gauges.js';
import type { ResolvedGroup } from '../wiring/resolved-group.js';
import type { GroupClients } from './group-clients.js';
import type { LegacyLogGate } from './startup/legacy-log-gate.js';
import type { NodeComponents } from './startup/node-components.js';

/** The time for which every member must have run before a group switches by itself. Until then, a release can be rolled back. */
const MIN_UPTIME_MS = 3_600_000;
/** The time for which an older client counts as connected after its last poll. A client polls each member every few seconds. */
const OLD_CLIENT_TTL_MS = 60_000;
/** The node's health check runs once a second. The first check of a round polls the members. */
const CHECKS_PER_ROUND = 10;
/** The checks of a round that ask the leaders to switch. A leader needs two requests, because the first makes it poll its own nodes. */
const REQUESTING_CHECKS = [3, 4, 5];
const REQUEST_INTERVAL_MS = 100;

/** The part of `NodeRuntime` that the switch needs. */
interface SwitchingNode {
  readonly id: string;
  readonly components: NodeComponents;
  readonly groups: readonly ResolvedGroup[] | undefined;
  readonly legacyLogGate: LegacyLogGate | undefined;
  readonly requiredClients: GroupClients;
  readonly contactedMembers: readonly string[];
  adminContext(): AdminContext;
  gaugesOf(group: ResolvedGroup): ObservedRoles;
  sendToRole(role: string, message: RefreshMetadata): void;
}

/** The switch is irreversible, so a value that is not understood holds it. */
const isHeldByVariable = (): boolean => !['', '0', 'false'].includes(processEnvironment().SYNOD_HOLD_FORMAT ?? '');

/**
 * Switches the groups that this node leads from the previous log format to the newest: by itself once every member is ready, or on an
 * operator's request. Unlike `upgrade()`, it activates no version of the application.
 */
export class FormatSwitch {
  /** See `StorageIdentity.hasSwitchedFormat`. It is updated once a round. */
  hasSwitched = false;
  readonly #isHeld = isHeldByVariable();
  #startedAt: number | undefined;
  #checks = 0;
  #pending: readonly ResolvedGroup[] = [];

  constructor(private readonly runtime: SwitchingNode) {
    runtime.components.peers.isReadyToSwitchFormat = () => this.#isReady;
    runtime.components.peers.isSwitchable = (name) => {
      const group = runtime.groups?.find((each) => each.group.name === name);
      return runtime.legacyLogGate?.isSwitchable(name) === true || (group !== undefined && this.#formatOf(group) >= OLDEST_LIVE_FORMAT);
    };
  }

  /** The conditions on this node for which the automatic switch waits. */
  get status(): FormatSwitchStatus {
    const { scheduler, peers } = this.runtime.components;
    const now = scheduler.now();
    return {
      remainingMs: Math.max(0, Math.ceil((this.#startedAt ?? now) + MIN_UPTIME_MS - now)),
      isHeld: this.#isHeld,
      oldClients: peers.all('oldClientSeenAt').flatMap(([node, at]) => (now - at < OLD_CLIENT_TTL_MS ? node : [])),
    };
  }

  check(now: number): void {
    this.#startedAt ??= now;
    const step = this.#checks++ % CHECKS_PER_ROUND;
    if (step === 0) {
      this.hasSwitched ||= this.runtime.adminContext().groups.some((group) => this.#formatOf(group) >= CONFIRMED_FORMAT);
      this.#pollMembers();
    }
    if (this.#pending.length === 0 || !REQUESTING_CHECKS.includes(step) || !this.#isReady) return;
    if (this.#otherMembers.every((node) => this.runtime.components.peers.get(node).isReadyToSwitchFormat)) this.#request(this.#pending);
  }

  /** Switches without waiting for the members to be ready. Emits the names of the groups once they have switched. */
  switchNow$(options: SwitchFormatOptions): Observable<readonly string[]> {
    return defer(() => {
      checkOptions(options, ['groups', 'deadline']);
      const node = this.runtime.adminContext();
      const deadline = callDeadline(0, options.deadline);
      const named = groupsNamed(node, options.groups).filter((group) => this.#isPending(group));
      const groups = named.filter((group) => leads(node, group));
      if (options.groups !== undefined && groups.length < named.length) throw notLeadingError(node, named);
      const remaining = (): readonly ResolvedGroup[] => groups.filter((group) => this.#isPending(group));
      const onTimeout = (): never => {
        if (remaining().some((group) => !leads(node, group))) throw notLeadingError(node, remaining());
        throw new RefusedError(
          'OLD_NODES',
          `${formatGroupNames(remaining().map(({ group }) => group.name))} did not switch within ${deadline} ms, because a member is down, runs an older release, or has a lower "format" option. Start every member with this release, and try again`,
        );
      };
      return timer(0, REQUEST_INTERVAL_MS, node.scheduler).pipe(
        map(remaining),
        tap((waiting) => this.#request(waiting)),
        first((waiting) => waiting.length === 0),
        timeout({ first: deadline, with: onTimeout, scheduler: node.scheduler }),
        map(() => groups.map(({ group }) => group.name)),
      );
    });
  }

  get #isReady(): boolean {
    const { remainingMs, isHeld, oldClients } = this.status;
    return remainingMs === 0 && !isHeld && oldClients.length === 0;
  }

  get #otherMembers(): readonly string[] {
    return this.runtime.requiredClients.members.list().flatMap(({ node }) => (node === this.runtime.id ? [] : node));
  }

  #pollMembers(): void {
    const node = this.runtime.adminContext();
    this.#pending = this.#isReady ? node.groups.filter((group) => this.#isPending(group) && leads(node, group)) : [];
    if (this.#pending.length === 0) return;
    this.runtime.components.peers.clear('isReadyToSwitchFormat');
    const nodes = this.runtime.contactedMembers.filter((member) => member !== node.identity.self);
    this.runtime.sendToRole(NODE_METADATA, { kind: 'refreshMetadata', nodes, wantsAdminAddress: true, wantsFormatReadiness: true });
  }

  #formatOf(group: ResolvedGroup): number {
    const format = this.runtime.gaugesOf(group).learner?.format;
    return typeof format === 'number' ? format : 0;
  }

  #isPending(group: ResolvedGroup): boolean {
    return this.runtime.gaugesOf(group).leader?.['synod:formatSwitch'] === 'pending';
  }

  /** The request stays on this node, because only the leader's node knows that the members are ready. */
  #request(groups: readonly ResolvedGroup[]): void {
    const { addresses, identity, system } = this.runtime.adminContext();
    const message: SwitchFormat = { kind: Kind.switchFormat, origin: identity.self, hops: 0, isFormatOnly: true };
    const leaders = groups.map(({ group }) => addresses.of(identity.self, group.name, 'leader'));
    for (const address of leaders) system.deliver({ from: address, to: address, message });
  }
}
