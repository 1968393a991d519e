import { Manifest, type ManifestLocation, type Steps, sequence } from '@synod/storage-file/log';
import { lastValueFrom } from 'rxjs';

/** Delay in ms from an append until its acknowledgement is recorded in the manifest. */
const MANIFEST_WRITE_DELAY_MS = 100;

const runSteps = <T>(steps: () => Steps<T>): Promise<T> => lastValueFrom(sequence(steps));

interface AckManifestData {
  /** All records below this position were acknowledged. */
  position: number;
}

/**
 * Records how far the log has been acknowledged, in a file outside the database, so that recovery can detect lost records. LevelDB itself
 * would silently treat a corrupt end of its log, or a missing log, as a write torn by a crash.
 */
export class AckWatermark {
  #saved: number;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /**
   * `manifest` is the file that stores the acknowledged log position. `run` starts background saves, which the storage awaits before
   * closing.
   */
  private constructor(
    private readonly manifest: Manifest<AckManifestData>,
    private readonly run: (work: () => Promise<void>) => Promise<void>,
  ) {
    this.#saved = manifest.facts.position;
  }

  /** Opens the file that stores the acknowledged log position. Returns undefined if it is missing or corrupt. */
  static async open(manifestLocation: ManifestLocation, run: AckWatermark['run']): Promise<AckWatermark | undefined> {
    const names = await lastValueFrom(manifestLocation.disk.list() as ReturnType<typeof sequence<readonly string[]>>);
    const manifest = await runSteps(() => Manifest.open<AckManifestData>(manifestLocation, names));
    return manifest && new AckWatermark(manifest, run);
  }

  static async create(manifestLocation: ManifestLocation, position: number, run: AckWatermark['run']): Promise<AckWatermark> {
    return new AckWatermark(await runSteps(() => Manifest.create(manifestLocation, { position })), run);
  }

  get position(): number {
    return this.manifest.facts.position;
  }

  /** Advances the acknowledged position. It is saved after a short delay, together with any later appends. */
  advanceTo(position: number): void {
    this.manifest.facts.position = position;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      // An error here fails the whole storage, and the next call reports it.
      this.run(() => this.save()).catch(() => {});
    }, MANIFEST_WRITE_DELAY_MS);
  }

  async save(): Promise<void> {
    const { position } = this;
    if (position !== this.#saved) await runSteps(() => this.manifest.save());
    this.#saved = position;
  }

  async close(): Promise<void> {
    clearTimeout(this.#timer);
    await runSteps(() => this.manifest.close());
  }
}
