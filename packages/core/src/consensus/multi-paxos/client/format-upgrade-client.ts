import { RefusedError } from '../../../errors.js';
import type { SubmitOptions } from '../../../replication/client-types-and-errors.js';
import { callDeadline } from '../../call-options.js';
import type { Settle } from '../../calls/call-completion.js';
import { Kind } from '../messages/kinds.js';
import type { Upgraded } from '../messages.js';
import type { ProposerPort } from './proposer-port.js';

/** Client-side calls to upgrade the log to the newest format. One response settles all pending calls. */
export class FormatUpgradeClient {
  readonly #waiting: Settle[] = [];

  constructor(private readonly port: Pick<ProposerPort, 'now' | 'send'>) {}

  start({ deadline }: SubmitOptions = {}): Promise<number> {
    return new Promise((resolve, reject) => {
      this.port.send({ kind: Kind.upgrade, deadline: callDeadline(this.port.now(), deadline) });
      this.#waiting.push({ resolve: resolve as Settle['resolve'], reject });
    });
  }

  /** Settles all pending calls with the proposer's response. */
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
