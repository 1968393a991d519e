import { Observable, type Subscriber } from 'rxjs';
import { RefusedError, StoppedError } from '../../../errors.js';
import type { MemberChanges, MemberRole, SubmitOptions } from '../../../replication/client-types-and-errors.js';
import type { QuorumRule } from '../../../replication/log/membership.js';
import { isPlainName, PLAIN_NAME } from '../../../wiring/name-validation.js';
import { callDeadline } from '../../call-options.js';
import type { Quorums } from '../../quorum.js';
import { nameOf } from '../../quorums/rule-serialization.js';
import { Kind } from '../messages/kinds.js';
import type { MemberChangeRequest, MemberChangeUpdate } from '../messages.js';
import type { ProposerPort } from './proposer-port.js';

/** Default timeout in ms for a membership change. It is long enough to copy a large state. */
export const CHANGE_TIMEOUT_MS = 600_000;

/** Client-side membership change calls. Allows one call at a time, since the cluster makes one change at a time. */
export class MemberChangeClient {
  #caller: Subscriber<string> | undefined;
  #call = 0;
  /** True if the pending change is automatic. It may be waiting for an operator's change, so it yields to one, and its caller retries. */
  #isAutomatic = false;

  constructor(private readonly port: Pick<ProposerPort, 'now' | 'send'>) {}

  /** Requests a membership change. Errors with `RefusedError` (`BAD_CHANGE`) if the request is empty or invalid. */
  change$(changes: MemberChanges, { deadline = CHANGE_TIMEOUT_MS }: SubmitOptions = {}): Observable<string> {
    return new Observable((subscriber) => {
      const checked = checkChanges(changes);
      const isAutomatic = checked.unlessRemoved === true || checked.isApprovedJoin === true || checked.start !== undefined;
      if (this.#caller !== undefined) {
        const busy = new RefusedError(
          'BUSY',
          'another membership change is in progress on this node. Wait for it, interrupt it, or use another node',
        );
        if (isAutomatic || !this.#isAutomatic) throw busy;
        this.#caller.error(busy);
      }
      this.#isAutomatic = isAutomatic;
      const request: MemberChangeRequest = {
        kind: Kind.memberChangeRequest,
        call: ++this.#call,
        ...checked,
        deadline: callDeadline(this.port.now(), deadline),
      };
      this.port.send(request);
      this.#caller = subscriber;
      return () => {
        if (this.#caller !== subscriber) return;
        this.#caller = undefined;
        if (checked.unlessRemoved && checked.add.length > 0) this.#withdraw(request);
      };
    });
  }

  onResponse({ call, status, reason }: MemberChangeUpdate): void {
    const caller = call === this.#call ? this.#caller : undefined;
    if (caller !== undefined && status !== 'waiting') this.#caller = undefined;
    if (status === 'waiting') caller?.next(reason);
    else if (status === 'done') caller?.complete();
    else if (status === 'refused') caller?.error(new RefusedError('CHANGE_REFUSED', `the membership is unchanged: ${reason}`));
    else
      caller?.error(
        new RefusedError(
          'UNAVAILABLE',
          `the change is not done yet: ${reason}. It may still complete. Repeat the call to wait for its result`,
        ),
      );
  }

  /** Fails the pending call because the node is stopping. */
  stop(error: Error): void {
    this.#caller?.error(error);
  }

  /** Replaces a request with an expired copy, so that the proposer stops repeating it. A change that is already in the log completes. */
  #withdraw(request: MemberChangeRequest): void {
    try {
      this.port.send({ ...request, deadline: 0 });
    } catch (error) {
      // The node accepts no calls, usually because it has stopped.
      if (!(error instanceof StoppedError || error instanceof RefusedError)) throw error;
    }
  }
}

/** Validates the changes and converts them to their message form. Throws `RefusedError` (`BAD_CHANGE`). */
export const checkChanges = (changes: MemberChanges) => {
  const { add = [], remove = [], replace = [], force = false, roles, quorums, unlessRemoved, isApprovedJoin, start } = changes ?? {};
  const rule = ruleIn(quorums);
  if (start === undefined) check({ add, remove, replace }, roles, rule);
  const assigned = roles && Object.entries(roles).map(([node, roles]) => ({ node, roles }));
  return {
    add,
    remove,
    replace,
    force,
    roles: assigned,
    quorums: rule,
    ...(unlessRemoved && { unlessRemoved }),
    ...(isApprovedJoin && { isApprovedJoin }),
    ...(start && { start }),
  };
};

const ROLES: readonly MemberRole[] = ['proposer', 'leader', 'acceptor', 'learner', '*'];

const refuse = (problem: string, example = "{ replace: ['b'] }"): never => {
  throw new RefusedError('BAD_CHANGE', `${problem}. A valid example is ${example}. Nothing was sent`);
};

const check = (
  lists: Readonly<Record<'add' | 'remove' | 'replace', readonly string[]>>,
  roles: MemberChanges['roles'] = {},
  quorums?: QuorumRule,
): void => {
  for (const [list, nodes] of Object.entries(lists)) {
    if (!Array.isArray(nodes)) refuse(`"${list}" is ${JSON.stringify(nodes)}, but must be an array of node names`);
    for (const node of nodes)
      if (typeof node !== 'string' || !isPlainName(node)) refuse(`"${list}" names ${JSON.stringify(node)}; a name must have ${PLAIN_NAME}`);
  }
  const all = Object.values(lists).flat();
  checkRoles(roles, lists.remove);
  if (all.length === 0 && Object.keys(roles).length === 0 && quorums === undefined)
    refuse('the membership change is empty: it names no node in "add", "remove", "replace" or "roles", and has no "quorums"');
  const duplicate = all.find((node, i) => all.indexOf(node) !== i);
  if (duplicate !== undefined) refuse(`${duplicate} is named twice`);
};

const ruleIn = (quorums: unknown): QuorumRule | undefined => {
  if (quorums === undefined) return undefined;
  const rule = typeof quorums === 'function' ? nameOf(quorums as Quorums) : undefined;
  return (
    rule ??
    refuse(
      `"quorums" is ${typeof quorums === 'function' ? 'a custom function' : JSON.stringify(quorums)}, which other nodes might not have; it must be one of majority, counts(…), weighted(…), grid(…), sets(…), or for Fast Paxos fastMajority, twoThirds, fastCounts(…), fastSets(…)`,
      '{ quorums: counts({ phase1: 4, phase2: 2 }) }',
    )
  );
};

const checkRoles = (given: NonNullable<MemberChanges['roles']>, removed: readonly string[]): void => {
  const example = "{ roles: { d: ['learner'] } }";
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    refuse(`"roles" is ${JSON.stringify(given)}, but must map node names to roles`, example);
  for (const [node, roles] of Object.entries(given)) {
    if (!isPlainName(node)) refuse(`"roles" names ${JSON.stringify(node)}; a name must have ${PLAIN_NAME}`, example);
    if (removed.includes(node)) refuse(`${node} is listed in both "remove" and "roles"`, example);
    if (!Array.isArray(roles) || roles.length === 0 || !roles.every((role) => ROLES.includes(role)))
      refuse(`"roles" gives ${node} ${JSON.stringify(roles)}; expected at least one of ${ROLES.join(', ')} (* means all roles)`, example);
  }
};
