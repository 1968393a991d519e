import { type BackupPart, decodeBackup, encodeBackup } from '@synod/core/internal';
import type { ClosedOperatorStatus } from '../status/status.js';
import { groupsText } from '../text/format.js';
import { failure } from '../view/cli-error.js';
import type { StatusSuccess } from '../view/single-cluster.js';
import { backupPath, download } from './requests.js';

/** Max time in ms to wait for the first byte of a backup. The node consults its peers before it sends anything, which takes up to 12 s. */
const FIRST_BYTE_TIMEOUT_MS = 15_000;
/** Max time in ms without data while downloading a backup, after which the node counts as unreachable. */
const IDLE_TIMEOUT_MS = 30_000;
/** Max number of groups in one request, whose headers have a limited size. */
const MAX_GROUPS_PER_REQUEST = 100;

export interface BackupPlan {
  /** The running nodes. */
  readonly sources: readonly StatusSuccess[];
  /** Returns true for the nodes whose addresses the operator has given. They are preferred. */
  isGiven(source: StatusSuccess): boolean;
  /** The groups that the responding nodes have. */
  readonly knownGroups: readonly string[];
  /** The groups to include. Default: all that the cluster has. */
  readonly groups: readonly string[] | undefined;
  readonly token: string | undefined;
}

/** Joins the backups of several nodes to one, because no node needs to have every group in its program. */
export class ClusterBackup {
  /** The nodes that have been asked, in that order. */
  readonly nodes: string[] = [];

  constructor(private readonly plan: BackupPlan) {}

  bytes(interrupted: AbortSignal): AsyncIterable<Uint8Array> {
    return encodeBackup(this.#parts(interrupted));
  }

  async *#parts(interrupted: AbortSignal): AsyncGenerator<BackupPart> {
    const { groups, knownGroups } = this.plan;
    const missing = new Set(groups ?? knownGroups);
    let header: Extract<BackupPart, { kind: 'header' }> | undefined;
    let end: BackupPart | undefined;
    do {
      const { source, names } = this.#nextRequest(missing);
      const { node } = source.status;
      this.nodes.push(node);
      for await (const part of this.#download(source, names, interrupted)) {
        if (part.kind === 'end') end = part;
        else if (part.kind !== 'header') yield part;
        else if (header === undefined) {
          // The node also knows the groups of nodes that are down, or whose operator ports were not found.
          const live = [...new Set([...part.metadata.groups, ...knownGroups])];
          for (const name of groups ?? live) missing.add(name);
          header = { ...part, metadata: { ...part.metadata, groups: live } };
          yield header;
        } else if (part.isEncrypted !== header.isEncrypted)
          throw failure(
            `only one of the nodes ${header.metadata.node} and ${node} encrypts its data, so their groups cannot share a backup. Back them up separately with --group`,
            'NO_BACKUP_OF_GROUP',
          );
      }
      for (const name of names) missing.delete(name);
    } while (missing.size > 0);
    yield end as BackupPart;
  }

  /** Picks a node that can read some of the groups, preferring one that has many of them, and one that leads none and so has less load. */
  #nextRequest(missing: ReadonlySet<string>): { readonly source: StatusSuccess; readonly names: readonly string[] } {
    const { sources, isGiven } = this.plan;
    const requestsBy = (canRead: (roles: readonly string[]) => boolean) =>
      sources
        .map((source) => {
          const names = Object.entries(source.status.groups).flatMap(([name, { roles }]) =>
            missing.has(name) && canRead(roles) ? name : [],
          );
          return { source, names: names.slice(0, MAX_GROUPS_PER_REQUEST) };
        })
        .filter(({ names }) => names.length > 0 || missing.size === 0)
        .sort(
          (a, b) =>
            Number(isGiven(b.source)) - Number(isGiven(a.source)) ||
            b.names.length - a.names.length ||
            Number(leads(a.source.status)) - Number(leads(b.source.status)),
        );
    // A node without a proposer refuses the request, and explains why.
    const request = requestsBy((roles) => roles.includes('proposer'))[0] ?? requestsBy(() => true)[0];
    if (request !== undefined) return request;
    throw failure(
      `no responding node runs ${groupsText([...missing])}. Start one, and add its port to --at. To back up only the others, name them with --group`,
      'NO_BACKUP_OF_GROUP',
    );
  }

  async *#download({ place, status }: StatusSuccess, names: readonly string[], interrupted: AbortSignal): AsyncGenerator<BackupPart> {
    const response = await download(place, backupPath(names), { token: this.plan.token, within: FIRST_BYTE_TIMEOUT_MS });
    response.setTimeout(IDLE_TIMEOUT_MS, () =>
      response.destroy(Object.assign(new Error('the node stopped sending'), { code: 'ECONNRESET' })),
    );
    const interrupt = (): void => void response.destroy(new Error('it was interrupted; existing files are unchanged'));
    if (interrupted.aborted) interrupt();
    interrupted.addEventListener('abort', interrupt);
    try {
      yield* decodeBackup(`the backup from node ${status.node}`, response);
    } finally {
      interrupted.removeEventListener('abort', interrupt);
    }
  }
}

const leads = ({ node, groups }: ClosedOperatorStatus): boolean => Object.values(groups).some(({ leader }) => leader === node);
