import { index, list, structure, u32 } from '../../../../encoding/field-codecs.js';
import type { CommandMonitor } from '../../../../replication/drafts/batch-drafter.js';
import type { BatchToDraft } from '../../../../replication/drafts/drafter.js';
import { recordOf, recordsIn } from '../../../storage-records.js';
import type { CrashedCommandsReport } from '../../messages/drafts.js';
import { Kind } from '../../messages/kinds.js';
import type { HealthContext } from '../health/health-context.js';

/** The first byte of the record, which distinguishes it from the learner's other auxiliary records. */
const RUNNING_COMMAND_TAG = 10;
/** Max number of batches whose crashed commands a learner keeps. */
const MAX_BATCHES = 256;
/** Number of times that a restarted learner sends its report, at the retry interval. Its peers may still be starting. */
const REPORT_COUNT = 32;

/** The commands of a batch that have ended a process, followed by the running one. There are none while no command runs. */
interface RunningRecord extends Omit<CrashedCommandsReport, 'kind'> {
  /** Counts the writes, because recovery may find the newest record in either of two places. */
  readonly sequence: number;
}

const recordField = structure<RunningRecord>({ sequence: index, session: index, seq: index, commands: list(u32, 4) });

const keyOf = ({ session, seq }: Omit<BatchToDraft, 'payload'>): string => `${session}:${seq}`;

const crashedError = (): Error =>
  new Error(
    'a process has ended while it ran this command, so it is not run again. Check it for an endless loop or excessive use of memory',
  );

/**
 * Bounds the processes that one command can hang or crash. Before each command of a resent batch, the executor records it in a way that
 * survives a kill. A learner that finds such a record at its start refuses that command, and so do its peers. (`RULES.md` §4.14)
 */
export class CrashedCommands {
  readonly #byBatch = new Map<string, readonly number[]>();
  readonly #recovered: RunningRecord | undefined;
  #sequence: number;
  #isRunning = false;
  #reports = 0;

  /** Throws `MalformedError`. */
  constructor(private readonly healthContext: HealthContext) {
    const records = recordsIn(healthContext.context.recovered.aside, RUNNING_COMMAND_TAG, recordField);
    const newest = records.sort((a, b) => a.sequence - b.sequence).at(-1);
    this.#sequence = newest?.sequence ?? 0;
    this.#recovered = newest?.commands.length ? newest : undefined;
  }

  start(): void {
    if (this.#recovered === undefined) return;
    this.onCrashedCommandsReport(this.#recovered);
    this.healthContext.context.logger.warn('the previous process ended while it ran a command, which is now refused if it is sent again');
    this.onCrashedCommandsTimer();
  }

  onCrashedCommandsTimer(): void {
    const { effects, retryMs } = this.healthContext;
    const { session, seq, commands } = this.#recovered as RunningRecord;
    this.healthContext.sendToLearners({ kind: Kind.crashedCommandsReport, session, seq, commands });
    if (++this.#reports < REPORT_COUNT) effects.startTimer('crashedCommands', retryMs, { kind: Kind.crashedCommandsTimer });
  }

  onCrashedCommandsReport(report: Omit<CrashedCommandsReport, 'kind'>): void {
    const key = keyOf(report);
    this.#byBatch.set(key, [...new Set([...(this.#byBatch.get(key) ?? []), ...report.commands])]);
    if (this.#byBatch.size > MAX_BATCHES) this.#byBatch.delete(this.#byBatch.keys().next().value as string);
  }

  /** Returns the monitor for a resent batch. `onStepEnded` must follow. */
  monitorOf({ session, seq }: BatchToDraft): CommandMonitor {
    const crashed = this.#byBatch.get(keyOf({ session, seq })) ?? [];
    return {
      refused: new Map(crashed.map((command) => [command, crashedError()])),
      beforeCommand: (command) => this.#write(session, seq, [...crashed, command]),
    };
  }

  /** Call before a command that has no monitor, and after the last. */
  onStepEnded(): void {
    if (this.#isRunning) this.#write(0, 0, []);
  }

  /**
   * Call after each snapshot. Writes the record again, because no checkpoint replaces its unsynced copy, which may be encrypted with a
   * retired key. Returns true if the disk holds records that can be released.
   */
  compact(): boolean {
    if (this.#sequence > 0) this.#write(0, 0, []);
    return this.#sequence > 0;
  }

  #write(session: number, seq: number, commands: readonly number[]): void {
    this.#isRunning = commands.length > 0;
    const record = recordOf(RUNNING_COMMAND_TAG, recordField, { sequence: ++this.#sequence, session, seq, commands });
    this.healthContext.effects.setAsideUnsynced(record, true);
  }
}
