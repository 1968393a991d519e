import type { LogRecord, Recovered, StorageIdentity } from '@synod/core/storage';
import { type Data, moment, type ReferencePlace, ReferenceStorage } from './reference-storage.js';

const NEVER_SETTLES = new Promise<never>(() => {});

/** Planted bugs, each with the conformance cases that detect it. */
export const storageBugs: readonly [bug: string, Storage: new (place: ReferencePlace) => ReferenceStorage, cases: readonly string[]][] = [
  [
    'misreports its capabilities',
    class extends ReferenceStorage {
      override readonly capabilities = { durable: false };
    },
    ['reports the capabilities that its subject declares'],
  ],
  [
    'takes a new generation while it is empty',
    class extends ReferenceStorage {
      override async open(identity: StorageIdentity): Promise<Recovered> {
        const recovered = await super.open(identity);
        return recovered.position === 0 ? { ...recovered, generation: identity.newGeneration } : recovered;
      }
    },
    ['keeps the generation that it was given first', 'can be opened again when a crash interrupted its opening, first or later'],
  ],
  [
    'loses an append that is in flight at close',
    class extends ReferenceStorage {
      #writing = false;
      #forgets = false;
      protected override async write(records: readonly LogRecord[]): Promise<void> {
        const before = this.place.data;
        this.#writing = true;
        await super.write(records);
        this.#writing = false;
        if (this.#forgets) this.place.data = before;
      }
      override close(): Promise<void> {
        this.#forgets = this.#writing;
        return super.close();
      }
    },
    ['keeps acknowledged records when it is closed during an append'],
  ],
  [
    'confuses roles whose names differ only in case',
    class extends ReferenceStorage {
      override append(records: readonly LogRecord[]): Promise<void> {
        return super.append(records.map(({ role, bytes }) => ({ role: role.toLowerCase(), bytes })));
      }
    },
    ['keeps roles separate, regardless of their names'],
  ],
  [
    'reorders records',
    class extends ReferenceStorage {
      override append(records: readonly LogRecord[]): Promise<void> {
        return super.append(records.length === 5 ? records.toReversed() : records);
      }
    },
    ['recovers the records of every role in append order'],
  ],
  [
    'reports a wrong position',
    class extends ReferenceStorage {
      protected override recovered(data: Data, identity: StorageIdentity): Recovered {
        const recovered = super.recovered(data, identity);
        return { ...recovered, position: data.log.length === 12 ? 3 : recovered.position };
      }
    },
    [
      'continues positions across restarts, without a gap',
      'recovers every acknowledged record after a crash at any moment, and a prefix of the rest',
    ],
  ],
  [
    'counts an empty batch as a record',
    class extends ReferenceStorage {
      override append(records: readonly LogRecord[]): Promise<void> {
        return super.append(records.length === 0 ? [{ role: 'empty', bytes: new Uint8Array(0) }] : records);
      }
    },
    ['accepts an empty batch, which has no position'],
  ],
  [
    'loses a byte of a 64 KiB record',
    class extends ReferenceStorage {
      override append(records: readonly LogRecord[]): Promise<void> {
        return super.append(records.map(({ role, bytes }) => ({ role, bytes: bytes.length === 65_536 ? bytes.subarray(1) : bytes })));
      }
    },
    ['keeps records of one byte up to 1 MiB unchanged, regardless of their contents'],
  ],
  [
    'truncates a large batch',
    class extends ReferenceStorage {
      override append(records: readonly LogRecord[]): Promise<void> {
        return super.append(records.slice(0, 499));
      }
    },
    ['keeps many small records'],
  ],
  [
    'drops one record too few with a checkpoint',
    class extends ReferenceStorage {
      override checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Promise<void> {
        return super.checkpoint(role, covers === 7 ? covers - 1 : covers, state);
      }
    },
    ['replaces the records that a checkpoint covers, and no others'],
  ],
  [
    'joins the chunks of a checkpoint',
    class extends ReferenceStorage {
      protected override async pull(state: Iterable<Uint8Array>): Promise<readonly Uint8Array[]> {
        const pieces = await super.pull(state);
        return pieces.length > 100 ? [Buffer.concat(pieces)] : pieces;
      }
    },
    ['returns a checkpoint in the chunks in which it was written'],
  ],
  [
    'ignores a checkpoint without chunks',
    class extends ReferenceStorage {
      protected override async replace(...[role, checkpoint]: Parameters<ReferenceStorage['replace']>): Promise<void> {
        if (checkpoint.pieces.length > 0) await super.replace(role, checkpoint);
      }
    },
    ['accepts a checkpoint without chunks'],
  ],
  [
    'lets a checkpoint cover concurrent appends',
    class extends ReferenceStorage {
      override async checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Promise<void> {
        const before = this.place.data.log.length;
        await super.checkpoint(role, covers, state);
        const beside = this.place.data.log.length - before;
        if (beside > 0) await super.checkpoint(role, covers + beside, this.place.data.checkpoints.get(role)!.pieces);
      }
    },
    ['appends while a checkpoint is being written, and writes checkpoints of two roles concurrently'],
  ],
  [
    'continues after the state of a checkpoint threw',
    class extends ReferenceStorage {
      protected override failed(error: Error): void {
        if (error.message !== 'no state') super.failed(error);
      }
    },
    ['keeps the older checkpoint when reading the state of the next fails, and acknowledges nothing more'],
  ],
  [
    'accepts records before it is open',
    class extends ReferenceStorage {
      #opened = false;
      override open(identity: StorageIdentity): Promise<Recovered> {
        this.#opened = true;
        return super.open(identity);
      }
      protected override check(): void {
        if (this.#opened) super.check();
      }
    },
    ['acknowledges nothing before open and after close'],
  ],
  [
    'has no lock',
    class extends ReferenceStorage {
      protected override lock(): void {}
    },
    ['refuses a second open, and the first keeps working'],
  ],
  [
    'opens the data of another node',
    class extends ReferenceStorage {
      protected override checkIdentity(known: StorageIdentity, identity: StorageIdentity): void {
        super.checkIdentity(known, { ...identity, node: known.node });
      }
    },
    ['refuses to open the data of another node or cluster, and leaves it unchanged'],
  ],
  [
    'opens the data of another cluster',
    class extends ReferenceStorage {
      protected override checkIdentity(known: StorageIdentity, identity: StorageIdentity): void {
        super.checkIdentity(known, { ...identity, cluster: known.cluster });
      }
    },
    ['refuses to open the data of another node or cluster, and leaves it unchanged'],
  ],
  [
    'continues after a failed append once the disk works again',
    class extends ReferenceStorage {
      protected override async write(records: readonly LogRecord[]): Promise<void> {
        const { failing } = this.place;
        try {
          await super.write(records);
        } catch (error) {
          if (failing) this.place.failing = false;
          throw error;
        }
      }
      protected override failed(error: Error): void {
        if (!('code' in error) || error.code !== 'STORAGE_FAILED') super.failed(error);
      }
    },
    [
      'acknowledges nothing more after an error of append, and loses nothing',
      'acknowledges nothing more after an error of checkpoint, and loses nothing',
      'acknowledges nothing more after a write that failed, though the disk works again',
    ],
  ],
  [
    'fails only as long as its disk does',
    class extends ReferenceStorage {
      protected override failed(error: Error): void {
        if (!('code' in error) || error.code !== 'STORAGE_FAILED') super.failed(error);
      }
    },
    ['acknowledges nothing more after a write that failed, though the disk works again'],
  ],
  [
    'acknowledges a write before it is durable',
    class extends ReferenceStorage {
      #written: Promise<void> = Promise.resolve();
      protected override async write(records: readonly LogRecord[]): Promise<void> {
        this.check();
        const before = this.#written;
        this.#written = before.then(() => super.write(records)).catch((error: Error) => this.failed(error));
        await before;
      }
      override async close(): Promise<void> {
        await this.#written;
        await super.close();
      }
    },
    [
      'acknowledges nothing more after a write that failed, though the disk works again',
      'recovers every acknowledged record after a crash at any moment, and a prefix of the rest',
      'recovers all, a prefix or none of a batch that a crash interrupted',
      'recovers the older checkpoint, and the records above it, when a crash interrupts the next',
    ],
  ],
  [
    'recovers the end of a torn batch without its start',
    class extends ReferenceStorage {
      protected override parts(records: readonly LogRecord[]): readonly LogRecord[][] {
        return records.length > 2 ? [records.slice(1)] : super.parts(records);
      }
    },
    ['recovers all, a prefix or none of a batch that a crash interrupted'],
  ],
  [
    'deletes the old checkpoint before the new one is durable',
    class extends ReferenceStorage {
      protected override async replace(...[role, checkpoint]: Parameters<ReferenceStorage['replace']>): Promise<void> {
        const { data } = this.place;
        const checkpoints = new Map(data.checkpoints);
        checkpoints.delete(role);
        this.place.data = { ...data, checkpoints };
        await super.replace(role, checkpoint);
      }
    },
    ['recovers the older checkpoint, and the records above it, when a crash interrupts the next'],
  ],
  [
    'refuses the files that an interrupted first open left',
    class extends ReferenceStorage {
      protected override create(identity: StorageIdentity): Promise<StorageIdentity> {
        const half = { ...this.place.data, identity: { ...identity, node: '' } };
        return this.place.while(
          () => [half],
          () => super.create(identity),
        );
      }
    },
    ['can be opened again when a crash interrupted its opening, first or later'],
  ],
  [
    'hangs instead of failing once its disk has failed',
    class extends ReferenceStorage {
      override append(records: readonly LogRecord[]): Promise<void> {
        return super.append(records).catch((error) => (this.place.failing ? NEVER_SETTLES : Promise.reject(error)));
      }
    },
    [
      'acknowledges nothing more after an error of append, and loses nothing',
      'acknowledges nothing more after an error of checkpoint, and loses nothing',
      'acknowledges nothing more after a write that failed, though the disk works again',
    ],
  ],
  [
    'never settles the calls that are in flight at close',
    class extends ReferenceStorage {
      #isClosing = false;
      protected override async busy(work: () => Promise<void>): Promise<void> {
        await super.busy(work);
        if (this.#isClosing) await NEVER_SETTLES;
      }
      override close(): Promise<void> {
        this.#isClosing = true;
        return super.close();
      }
    },
    [
      'keeps acknowledged records when it is closed during an append',
      'keeps the older or the newer checkpoint when it is closed during a checkpoint',
    ],
  ],
  [
    'stores a checkpoint that it refuses after close',
    class extends ReferenceStorage {
      override async checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Promise<void> {
        if (!this.isOpen && this.place.data.identity) await this.replace(role, { covers, pieces: [...state] });
        await super.checkpoint(role, covers, state);
      }
    },
    ['acknowledges nothing before open and after close'],
  ],
  [
    'releases the lock of another storage when it is closed after a failed open',
    class extends ReferenceStorage {
      override async close(): Promise<void> {
        await super.close();
        this.place.locked = false;
      }
    },
    ['refuses a second open, and the first keeps working'],
  ],
  [
    'continues to open after close',
    class extends ReferenceStorage {
      override async open(identity: StorageIdentity): Promise<Recovered> {
        await moment();
        return super.open(identity);
      }
    },
    ['releases its lock when it is closed during open'],
  ],
  [
    'keeps its lock after a failed open',
    class extends ReferenceStorage {
      override open(identity: StorageIdentity): Promise<Recovered> {
        return super.open(identity).finally(() => (this.place.locked = true));
      }
    },
    ['refuses to open the data of another node or cluster, and leaves it unchanged'],
  ],
  [
    'continues after a failed checkpoint once the disk works again',
    class extends ReferenceStorage {
      override async checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Promise<void> {
        if (this.place.failing) throw new Error('the disk is broken');
        await super.checkpoint(role, covers, state);
      }
    },
    ['acknowledges nothing more after a write that failed, though the disk works again'],
  ],
  [
    'takes its position from the checkpoint of one role if no record is left',
    class extends ReferenceStorage {
      protected override recovered(data: Data, identity: StorageIdentity): Recovered {
        const recovered = super.recovered(data, identity);
        const hasRecords = [...recovered.roles.values()].some(({ records }) => [...records].length > 0);
        return hasRecords ? recovered : { ...recovered, position: data.checkpoints.get('g/acceptor')?.covers ?? 0 };
      }
    },
    ['continues positions after checkpoints have replaced all records'],
  ],
];
