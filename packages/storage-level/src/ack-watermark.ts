import { Manifest, type ManifestLocation, type Steps, sequence } from '@synod/storage-file/log';
import { lastValueFrom } from 'rxjs';

/** Delay in ms from an append until its acknowledgement is recorded in the manifest. */
const MANIFEST_WRITE_DELAY_MS = 100;

const done = <T>(steps: () => Steps<T>): Promise<T> => lastValueFrom(sequence(steps));

interface AckManifestData {
  /** All records below this position were acknowledged. */
  position: number;
}

/**
 * Records how far the log has been acknowledged, in a file outside the database. LevelDB by itself treats corruption at the end of its log,
 * or a missing log, as a write torn by a crash.
 */
export class AckWatermark {
  #saved: number;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** `run` runs work that must finish before the storage closes. */
  private constructor(
    private readonly contents: Manifest<AckManifestData>,
    private readonly run: (work: () => Promise<void>) => Promise<void>,
  ) {
    this.#saved = contents.facts.position;
  }

  /** Opens the existing file. Returns undefined if it is missing or corrupt. */
  static async found(manifestLocation: ManifestLocation, run: AckWatermark['run']): Promise<AckWatermark | undefined> {
    const names = await lastValueFrom(manifestLocation.disk.list() as ReturnType<typeof sequence<readonly string[]>>);
    const contents = await done(() => Manifest.open<AckManifestData>(manifestLocation, names));
    return contents && new AckWatermark(contents, run);
  }

  static async create(manifestLocation: ManifestLocation, position: number, run: AckWatermark['run']): Promise<AckWatermark> {
    return new AckWatermark(await done(() => Manifest.create(manifestLocation, { position })), run);
  }

  get position(): number {
    return this.contents.facts.position;
  }

  /** Advances the acknowledged position. It is saved after a short delay, together with any later appends. */
  reaches(position: number): void {
    this.contents.facts.position = position;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      // An error here fails the whole storage, and the next call reports it.
      this.run(() => this.save()).catch(() => {});
    }, MANIFEST_WRITE_DELAY_MS);
  }

  async save(): Promise<void> {
    const { position } = this;
    if (position !== this.#saved) await done(() => this.contents.save());
    this.#saved = position;
  }

  async close(): Promise<void> {
    clearTimeout(this.#timer);
    await done(() => this.contents.close());
  }
}
