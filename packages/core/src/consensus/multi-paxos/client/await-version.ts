import { lastValueFrom, type SchedulerLike, timer } from 'rxjs';
import { RefusedError } from '../../../errors.js';
import type { SubmitOptions } from '../../../replication/client-types-and-errors.js';
import { callDeadline } from '../../call-options.js';

/** Time in ms between two requests to switch the version. */
const RETRY_INTERVAL_MS = 100;

/** The client's operations that `awaitVersion` needs. Deadlines are in ms from now. */
interface UpgradePort {
  now(): number;
  /** Asks the leader to switch the log's format and version, and resolves with the format. */
  requestUpgrade(deadline: number): Promise<number>;
  /** Reads the active version, linearizably. */
  readVersion(deadline: number): Promise<number>;
  readonly scheduler: SchedulerLike | undefined;
}

/**
 * Upgrades the log until the state machine's version `wanted` is active, and resolves with the log's format. The request is repeated,
 * because a leader ignores it until every learner has tried the migration, and may lose its leadership before the switch is chosen.
 */
export const awaitVersion = async (wanted: number, { deadline }: SubmitOptions = {}, port: UpgradePort): Promise<number> => {
  const end = callDeadline(port.now(), deadline);
  let active: number | undefined;
  do {
    if (active !== undefined) await lastValueFrom(timer(Math.min(RETRY_INTERVAL_MS, end - port.now()), port.scheduler));
    try {
      const format = await port.requestUpgrade(end - port.now());
      active = await port.readVersion(end - port.now());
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
};
