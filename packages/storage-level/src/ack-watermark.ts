import { awaitLast } from '@synod/core/storage';
import { Manifest, type ManifestLocation, type Steps, sequence } from '@synod/storage-file/internal';
import type { CheckpointHead } from './key-layout.js';

/** Max time in ms from an append until the watermark includes it. Saving it first would double the syncs of every append. */
const SAVE_DELAY_MS = 100;

export const runSteps = <T>(steps: () => Steps<T>): Promise<T> => awaitLast(sequence(steps));

/** How far the database has been written. Both numbers only grow. */
export interface Progress {
  /** The position after the last record. */
  position: number;
  /** The sum over all roles of one plus the number of the active checkpoint. Earlier releases did not record it. */
  checkpoints?: number;
}

export const progressOf = (state: {
  readonly position: number;
  readonly heads: ReadonlyMap<string, CheckpointHead>;
}): Required<Progress> => ({
  position: state.position,
  checkpoints: [...state.heads.values()].reduce((sum, { number }) => sum + number + 1, 0),
});

/**
 * Records how far the database has been acknowledged, in a file outside of it, so that recovery can detect lost writes. LevelDB itself would
 * silently treat a corrupt end of its log, or a missing log, as a write torn by a crash.
 */
export class AckWatermark {
  #timer: ReturnType<typeof setTimeout> | undefined;

  private constructor(private readonly manifest: Manifest<Progress>) {}

  /** Opens the watermark's file. Returns undefined if it is missing or corrupt. */
  static async open(manifestLocation: ManifestLocation): Promise<AckWatermark | undefined> {
    const names = await awaitLast(manifestLocation.disk.list());
    const manifest = await runSteps(() => Manifest.open<Progress>(manifestLocation, names));
    return manifest && new AckWatermark(manifest);
  }

  static async create(manifestLocation: ManifestLocation, progress: Progress): Promise<AckWatermark> {
    return new AckWatermark(await runSteps(() => Manifest.create(manifestLocation, progress)));
  }

  get acknowledged(): Readonly<Progress> {
    return this.manifest.facts;
  }

  /** Advances the watermark to a position that is durable in the database, and calls `save` shortly afterwards. */
  advance(position: number, save: () => void): void {
    this.manifest.facts.position = position;
    this.#timer ??= setTimeout(save, SAVE_DELAY_MS);
  }

  /** Makes the watermark durable. `progress` must be durable in the database. */
  save(progress?: Progress): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    Object.assign(this.manifest.facts, progress);
    return runSteps(() => this.manifest.save());
  }

  close(): Promise<void> {
    clearTimeout(this.#timer);
    return runSteps(() => this.manifest.close());
  }
}
