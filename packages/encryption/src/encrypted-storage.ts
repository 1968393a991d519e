import { type Logger, StoppedError, silentLogger } from '@synod/core';
import { type BackupCipher, CIPHER, DATA_DIRECTORY, HAS_ROOM, IS_NEW, IS_OPTIONAL } from '@synod/core/internal';
import type { LogRecord, Recovered, RecoveredRole, Storage, StorageCapabilities, StorageIdentity } from '@synod/core/storage';
import {
  catchError,
  concat,
  concatMap,
  defer,
  EMPTY,
  from,
  ignoreElements,
  type Observable,
  type ObservableInput,
  of,
  onErrorResumeNext,
  tap,
  throwError,
} from 'rxjs';
import { Cipher, Origin, separatorFor } from './cipher.js';
import { chunkAssociatedData, convertRole, decryptedRoles, type Owner, recordAssociatedData } from './decrypt-recovered-data.js';
import { encryptPart } from './encrypted-stream.js';
import { bytesOf, endsUnsynced, mergeRecords, provesUpgrade, usesOtherKey } from './key-rotation.js';
import type { KeySource } from './keys.js';

/** The free space that the re-encryption of a role needs, as a multiple of its size. A storage adds framing, and may copy it to compact it. */
const SPACE_FACTOR = 2;

/** Encryption at rest: wraps another storage and encrypts all data passed to it. Role names, sizes and times remain visible there. */
export class EncryptedStorage implements Storage {
  readonly #cipher: Cipher;
  #owner: Owner = { cluster: '', node: '' };
  #origin = (): Origin => Origin.Unknown;
  /** Returns the free disk space in bytes. Absent if the wrapped storage does not report it. */
  readonly freeBytes?: () => number;
  readonly stateBytes?: () => number;

  /** Throws `ConfigurationError` (`BAD_KEYS`) if the keys are invalid. */
  constructor(
    private readonly storage: Storage,
    keys: KeySource,
    private readonly logger: Logger = silentLogger,
  ) {
    this.#cipher = new Cipher(keys, (reason) =>
      logger.error(`encryption: cannot reload the keys, and keeps using the current ones: ${reason}`),
    );
    if (storage.freeBytes !== undefined) this.freeBytes = () => storage.freeBytes?.() ?? Number.POSITIVE_INFINITY;
    if (storage.stateBytes !== undefined) this.stateBytes = () => storage.stateBytes?.() ?? 0;
  }

  get capabilities(): StorageCapabilities {
    return this.storage.capabilities;
  }

  /** @internal */
  get [DATA_DIRECTORY](): string | undefined {
    return this.storage[DATA_DIRECTORY];
  }

  /** @internal */
  get [CIPHER](): BackupCipher {
    return this.#cipher;
  }

  /** @internal */
  get savedStates(): Storage['savedStates'] {
    const directory = this.storage.savedStates?.directory ?? this.storage.stateDirectory;
    return directory === undefined ? undefined : { directory, encrypt: (part, index) => encryptPart(this.#cipher, part, index) };
  }

  /**
   * Opens the wrapped storage. In addition to its errors, fails with `NOT_ENCRYPTED`, `UNKNOWN_KEY` or `WRONG_KEY`, before anything is
   * written. Then it replaces the data of old keys, unless the node may still go back to release 0.13.
   */
  open(identity: StorageIdentity): Observable<Recovered> {
    const { cluster, node } = identity;
    this.#owner = { cluster, node };
    return from(this.storage.open(identity)).pipe(
      concatMap((recovered) =>
        defer(() => {
          const roles = decryptedRoles(this.#cipher, this.#owner, recovered.roles);
          const isUpgraded = recovered.generation === identity.newGeneration || [...recovered.roles.values()].some(provesUpgrade);
          this.#origin = () => (isUpgraded || identity.hasSwitchedFormat?.() ? Origin.Upgraded : Origin.Unknown);
          return concat(isUpgraded ? this.#replaceOldKeys(recovered, roles) : EMPTY, of({ ...recovered, roles }));
        }).pipe(
          catchError((error) => {
            // Close the wrapped storage here, because the caller does not close a storage that failed to open.
            const closed$ = onErrorResumeNext(from(this.storage.close())).pipe(ignoreElements());
            return concat(
              closed$,
              throwError(() => error),
            );
          }),
        ),
      ),
    );
  }

  /** Re-encrypts each role that uses an old key. It skips one that does not fit, because only a running node frees space. */
  #replaceOldKeys({ position, roles }: Recovered, plainRoles: Recovered['roles']): Observable<never> {
    const [cipher, current] = [this.#cipher, this.#cipher.currentKeyName];
    const skipped: string[] = [];
    const replace = (role: string, stored: RecoveredRole): ObservableInput<unknown> => {
      const plain = plainRoles.get(role) as RecoveredRole;
      if (endsUnsynced(stored)) this.keepUnsynced({ role, bytes: [...plain.records].at(-1) as Uint8Array });
      const encrypted = convertRole(this.#owner, role, plain, (bytes, location) => cipher.encrypt(bytes, location, Origin.Upgraded));
      const state = Object.assign(mergeRecords(encrypted, separatorFor(current)), { [IS_OPTIONAL]: true });
      // The free space does not show a quota.
      return from(this.storage.checkpoint(role, position, state)).pipe(
        catchError((error) =>
          error instanceof StoppedError && error.code === 'NO_SPACE' ? of(skipped.push(role)) : throwError(() => error),
        ),
      );
    };
    const warnOfSkipped = (): void => {
      if (skipped.length > 0)
        this.logger.warn(
          `encryption: the disk has no room to encrypt ${skipped.join(', ')} with key ${current}. Keep the old keys, free up space, and restart the node`,
        );
    };
    return from([...roles].filter(([, stored]) => usesOtherKey(stored, current))).pipe(
      concatMap(([role, stored]) =>
        from(this.#hasRoomFor(SPACE_FACTOR * bytesOf(stored))).pipe(
          concatMap((hasRoom) => (hasRoom ? replace(role, stored) : of(skipped.push(role)))),
        ),
      ),
      tap({ complete: warnOfSkipped }),
      ignoreElements(),
    );
  }

  #hasRoomFor(bytes: number): ObservableInput<boolean> {
    return this.storage[HAS_ROOM]?.(bytes) ?? of(bytes <= (this.storage.freeBytes?.() ?? Number.POSITIVE_INFINITY));
  }

  /** @internal */
  [IS_NEW](): ObservableInput<boolean | undefined> {
    return this.storage[IS_NEW]?.() ?? of(undefined);
  }

  append(records: readonly LogRecord[]): ObservableInput<unknown> {
    return this.storage.append(records.map((record) => this.#encrypted(record)));
  }

  keepUnsynced(record: LogRecord): boolean {
    return this.storage.keepUnsynced?.(this.#encrypted(record, Origin.Unsynced)) ?? false;
  }

  #encrypted({ role, bytes }: LogRecord, origin = this.#origin()): LogRecord {
    return { role, bytes: this.#cipher.encrypt(bytes, recordAssociatedData(this.#owner, role), origin) };
  }

  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): ObservableInput<unknown> {
    const [cipher, owner, origin] = [this.#cipher, this.#owner, this.#origin()];
    const encrypted = function* (): Generator<Uint8Array> {
      let index = 0;
      for (const chunk of state) yield cipher.encrypt(chunk, chunkAssociatedData(owner, role, index++), origin);
    };
    // The storage may restart a checkpoint if `state` can be iterated repeatedly. So wrap a one-shot iterator in a one-shot iterator: a
    // second iteration would write an empty checkpoint.
    return this.storage.checkpoint(role, covers, 'next' in state ? encrypted() : { [Symbol.iterator]: encrypted });
  }

  close(): ObservableInput<unknown> {
    return this.storage.close();
  }
}
