import { lastValueFrom, type Observable, type SchedulerLike, timer } from 'rxjs';
import { RefusedError } from '../../../errors.js';
import type { SubmitOptions } from '../../../replication/client-types-and-errors.js';
import { callDeadline } from '../../call-options.js';
import type { Settle } from '../../calls/call-completion.js';
import { Kind } from '../messages/kinds.js';
import type { Upgraded } from '../messages.js';
import type { ProposerPort } from './proposer-port.js';

/** Time in ms between two requests to switch the version. */
const RETRY_INTERVAL_MS = 100;

/** Client-side calls to upgrade the log to the newest format. One response settles all pending calls. */
export class FormatUpgradeClient {
  readonly #waiting: Settle[] = [];

  /** `readVersion` reads the active version, linearizably. */
  constructor(
    private readonly port: Pick<ProposerPort, 'now' | 'send'>,
    private readonly readVersion: (options: SubmitOptions) => Observable<number>,
    private readonly scheduler: SchedulerLike | undefined,
  ) {}

  start({ deadline }: SubmitOptions = {}): Promise<number> {
    return new Promise((resolve, reject) => {
      this.port.send({ kind: Kind.upgrade, deadline: callDeadline(this.port.now(), deadline) });
      this.#waiting.push({ resolve: resolve as Settle['resolve'], reject });
    });
  }

  /**
   * Upgrades the log until the state machine's version `wanted` is active, and resolves with the log's format. The request is repeated,
   * because a leader ignores it until every learner has tried the migration, and may lose its leadership before the switch is chosen.
   */
  async awaitVersion(wanted: number, { deadline }: SubmitOptions = {}): Promise<number> {
    const { port } = this;
    const end = callDeadline(port.now(), deadline);
    let active: number | undefined;
    do {
      if (active !== undefined) await lastValueFrom(timer(Math.min(RETRY_INTERVAL_MS, end - port.now()), this.scheduler));
      try {
        const format = await this.start({ deadline: end - port.now() });
        active = await lastValueFrom(this.readVersion({ deadline: end - port.now() }));
        if (active >= wanted) return format;
      } catch (error) {
        // The deadline has cut the last attempt short. The previous attempt shows the real obstacle.
        if (active === undefined || !(error instanceof RefusedError) || port.now() < end) throw error;
      }
    } while (port.now() < end);
    throw new RefusedError(
      'NEWER_VERSION',
      `version ${active} of the state machine is still active, but the switch to version ${wanted} may still complete. It needs every node to be up, to run a program with that version, and to succeed in a trial of "migrate". Check the nodes' logs for migration errors, and call upgrade again`,
    );
  }

  onResponse({ isDone, known }: Upgraded): void {
    for (const { resolve, reject } of this.#waiting.splice(0))
      if (known === undefined)
        reject(
          new RefusedError(
            'UNAVAILABLE',
            'no leader that supports format upgrades answered; if one received the request, the upgrade may still complete. Call upgrade again to find out',
          ),
        );
      else if (isDone) resolve(known.format);
      else if (known.missing.length === 0)
        reject(
          new RefusedError(
            'UNAVAILABLE',
            `the log still has format ${known.format}, but the upgrade may still complete. Call upgrade again to find out. If the format does not change, the leader runs an older version: restart it with this one`,
          ),
        );
      else
        reject(
          new RefusedError(
            'OLD_NODES',
            `${known.missing.join(', ')} did not confirm support for the newest format. Start them with this version of Synod; or, if they are permanently gone, remove them: node.members.change({ remove: [${known.missing.map((node) => `'${node}'`).join(', ')}] }). Then upgrade again. The log still has format ${known.format}`,
          ),
        );
  }

  /** Rejects all pending calls because the node is stopping. */
  stop(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }
}
