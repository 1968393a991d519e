import type { Member } from '@synod/core';
import { formatList } from '../../text/format.js';
import { votersOf } from '../../voters-after-change.js';
import { isSurplus, type Pod, podNames, type StatefulSet } from './pods.js';

const majorityOf = (voters: readonly string[]): number => Math.floor(voters.length / 2) + 1;

/** Below this number of voters, a group can never spare one. */
const MIN_REDUNDANT_VOTERS = 3;

const changesSeenBy = ({ status }: Pod): number =>
  Object.values(status.groups).reduce((sum, { membersVersion = 0 }) => sum + membersVersion, 0);

const isLockedOut = ({ status }: Pod): boolean =>
  status.notReady !== undefined && Object.values(status.groups).some(({ noVoteDiagnosis }) => noVoteDiagnosis?.code === 'REMOVED');

/** Compares a cluster's members with the desired pods of a StatefulSet. */
export class PodMembership {
  /** The names of the members, except pods that an interrupted removal has taken out of some group. */
  readonly members: readonly string[];
  /** The members whose pods are to go, including those whose removal is incomplete. */
  readonly surplus: readonly string[];
  /** The voters that stay. */
  readonly #voters: readonly string[];
  readonly #list: readonly Member[];

  /** Uses the pod that knows of the most membership changes, since a pod on an old volume may have missed its own removal. */
  static of(pods: readonly Pod[], set: StatefulSet): PodMembership | undefined {
    const [newest] = pods.filter(({ status }) => status.members !== undefined).sort((a, b) => changesSeenBy(b) - changesSeenBy(a));
    return newest && new PodMembership(pods, newest, set);
  }

  private constructor(
    private readonly pods: readonly Pod[],
    private readonly newest: Pod,
    private readonly set: StatefulSet,
  ) {
    const { list = [], leaving = [] } = newest.status.members ?? {};
    this.#list = list;
    const listed = list.map(({ node }) => node);
    this.members = listed.filter((node) => !pods.some((pod) => pod.status.node === node && isLockedOut(pod)));
    this.surplus = [...new Set([...listed, ...leaving])].filter((node) => isSurplus(node, set));
    this.#voters = votersOf(list, 'remove', this.surplus, undefined).after;
  }

  /** Returns the reason why the voters that stay are not a working majority, if they are not. */
  whyNoMajority(): string | undefined {
    return this.#whyTooFew(this.#voters, 0);
  }

  /**
   * Returns the reason why some group would lose its majority during a rolling update, if it would. The last pod counts as ready: the
   * update replaces it first, and stops no other until it is. That does not justify removing healthy voters.
   */
  whyNoSpareVoter(): string | undefined {
    return Object.values(this.newest.status.groups)
      .map(({ members }) => this.#voters.filter((node) => members?.includes(node) ?? true))
      .filter((voters) => voters.length >= MIN_REDUNDANT_VOTERS)
      .map((voters) => this.#whyTooFew(voters, 1, this.surplus.length === 0 ? podNames(this.set).at(-1) : undefined))
      .find((reason) => reason !== undefined);
  }

  #whyTooFew(voters: readonly string[], spare: number, exempt?: string): string | undefined {
    const problems = voters.filter((node) => node !== exempt).flatMap((node) => this.#problemOf(node) ?? []);
    const [ready, needed] = [voters.length - problems.length, majorityOf(voters) + spare];
    if (ready >= needed) return undefined;
    return `${needed} of the voters ${formatList(voters)} must be ready, but ${problems.join('; ')}`;
  }

  #problemOf(node: string): string | undefined {
    const status = this.pods.find((pod) => pod.status.node === node)?.status;
    if (status?.notReady !== undefined) return `${node} is not ready (${status.notReady})`;
    // Such a node stays ready for a while, but cannot vote.
    if (status?.diskStalledMs !== undefined || status?.isInterruptedByDisk) return `${node} is waiting for its disk`;
    if (status !== undefined) return undefined;
    // The service does not list a member that runs outside the StatefulSet, so the report of its peer must do.
    const isPod = isSurplus(node, { ...this.set, replicas: 0 });
    return !isPod && this.#list.some((member) => member.node === node && member.answers) ? undefined : `${node} does not respond`;
  }
}
