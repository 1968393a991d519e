import {
  catchError,
  concat,
  defer,
  from,
  Observable,
  ReplaySubject,
  type SchedulerLike,
  Subject,
  type Subscription,
  takeUntil,
  throwError,
  timer,
} from 'rxjs';
import type { RoleGauges } from '../../actor/actor.js';
import { type Address, type AddressBook, EVERY_NODE } from '../../actor/address.js';
import type { Envelope } from '../../actor/envelope.js';
import { storageFailure } from '../../actor/gate.js';
import type { Logger } from '../../actor/logger.js';
import type { ActorSystem } from '../../actor/system.js';
import type { TracedEvent, Tracer } from '../../actor/tracer.js';
import { errorFrom } from '../../errors.js';
import type { FrameCodec } from '../../transport/frame.js';
import type { Transport } from '../../transport/transport.js';
import type { Counters } from '../counters.js';
import type { FirstSent } from '../identity/first-messages.js';
import type { Pulses } from '../pulses/pulses.js';
import type { Traffic } from '../traffic.js';
import type {
  Answer,
  Beginning,
  FromThread,
  Measured,
  Question,
  Records,
  Shown,
  Surroundings,
  ThreadLoad,
  Told,
  ToThread,
} from './messages.js';
import { pack, unpack } from './packed.js';
import { Parcel } from './parcel.js';
import { envelopeOf, errorOf, plainMessage } from './plain.js';
import type { ThreadPort } from './port.js';
import type { JournalWriter, SharedJournal } from './shared-journal.js';

/** What the threads of a node have to do with the rest of it. */
export interface NodeOfThreads {
  readonly self: string;
  readonly system: ActorSystem;
  readonly addresses: AddressBook;
  /** Of frames to other nodes. */
  readonly codec: FrameCodec;
  /** Of frames between threads, which introduce nobody. */
  readonly inner: FrameCodec;
  readonly transport: Transport;
  readonly journal: SharedJournal;
  readonly counters: Counters;
  readonly pulses: Pulses;
  readonly traffic: Pick<Traffic, 'lostAt'>;
  /** Frames that left before this node knew its cluster. */
  readonly first: FirstSent<Sent>;
  readonly tracer: Tracer;
  readonly logger: Logger;
}

/** A frame, and the node that it is for. */
export interface Sent {
  readonly to: string;
  readonly frame: Uint8Array;
}

/** Introduces this node, and sends the frame. */
export const sendFrame = (
  { codec, transport, counters }: Pick<NodeOfThreads, 'codec' | 'transport' | 'counters'>,
  { to, frame }: Sent,
): void => {
  const whole = codec.introduced(to, frame);
  if (!(to === EVERY_NODE ? transport.broadcast?.(whole) : transport.send(to, whole))) counters.count('frames.dropped');
};

/** A SCHEDULER delay: when all sockets that can be read have been. */
const NEXT_ROUND = 0.001;
/** So many messages may wait until a thread has heard the last ones. */
const MOST_WAITING = 65_536;

/** A thread that has not finished its teardown within this time is terminated anyway. */
const CLOSE_TIMEOUT_MS = 10_000;

/** A thread that runs groups of this node, as the rest of the node sees it. */
export class GroupThread {
  readonly #parcel: Parcel<ToThread>;
  readonly #subscription: Subscription;
  readonly #answers$ = new Subject<Answer>();
  readonly #gauges = new Map<Address, RoleGauges>();
  /** By the number of its place, what has come of a checkpoint. */
  readonly #pieces = new Map<number, Uint8Array[]>();
  /** Places in the log, by the number under which the thread knows them. */
  readonly #places = new Map<number, number>();
  readonly #watched = new Set<string>();
  /** From other nodes, by sender, in order. */
  #incoming: { readonly from: string; readonly messages: Uint8Array[] }[] = [];
  #envelopes: Envelope[] = [];
  #node: NodeOfThreads | undefined;
  #writer: JournalWriter | undefined;
  #waiting = 0;
  #needsClose = false;
  #hasEnded = false;
  readonly #closed$ = new ReplaySubject<never>();
  #asked = 0;
  load: ThreadLoad = { handled: 0, queued: 0, isShort: false };

  /** `loaded` is called with the names of the groups that it could run, `ready` when its actors have their data. */
  constructor(
    private readonly port: ThreadPort,
    private readonly scheduler: SchedulerLike,
    private readonly loaded: (groups: readonly string[]) => void,
    private readonly ready: () => void,
    private readonly failed: (error: Error) => void,
  ) {
    this.#parcel = new Parcel(port, scheduler, NEXT_ROUND, (next, owned) => this.#seal(next, owned), true);
    this.#subscription = port.messages$.subscribe({
      next: (message) => this.#hear(message as FromThread),
      error: (error) => {
        this.#closed$.complete();
        failed(errorFrom(error));
      },
    });
  }

  begin(node: NodeOfThreads, beginning: Beginning): void {
    this.#node = node;
    this.#writer = node.journal.writer();
    this.#parcel.next.begin = beginning;
    this.surround();
  }

  run(): void {
    this.#parcel.next.run = true;
  }

  /** A message to a role there, from one here. */
  send(envelope: Envelope): void {
    if (!this.#node?.inner.carries(envelope)) return this.#parcel.add('local', plainMessage(envelope));
    this.#waiting++;
    this.#envelopes.push(envelope);
    void this.#parcel.next;
  }

  /** A message to a role there, from another node. */
  handOn(from: string, message: Uint8Array): void {
    this.#waiting++;
    const last = this.#incoming.at(-1);
    if (last?.from === from) last.messages.push(message);
    else this.#incoming.push({ from, messages: [message] });
    void this.#parcel.next;
  }

  get isFull(): boolean {
    return this.#waiting > MOST_WAITING;
  }

  gauges(actor: Address): Readonly<RoleGauges> {
    return this.#gauges.get(actor) ?? {};
  }

  /** Tells it what is known of other nodes now. */
  surround(): void {
    if (this.#node === undefined) return;
    const { pulses, journal, traffic } = this.#node;
    const { lag, busySince } = pulses;
    const nodes = [...this.#watched];
    const lostAt = new Map(nodes.map((node) => [node, traffic.lostAt(node)]));
    const surroundings: Surroundings = { pulses: pulses.last(nodes), busySince, lostAt, lag, freeBytes: journal.freeBytes };
    this.#parcel.next.surroundings = surroundings;
  }

  /** Emits once it has answered. */
  ask$(what: Question['what'], options: object): Observable<unknown> {
    return new Observable((subscriber) => {
      const id = this.#asked++;
      subscriber.add(
        this.#answers$.subscribe((answer) => {
          if (answer.id !== id) return;
          if (answer.error !== undefined) return subscriber.error(errorOf(answer.error));
          subscriber.next(answer.value);
          subscriber.complete();
        }),
      );
      this.#parcel.add('questions', { id, what, options });
    });
  }

  /** Lets the thread tear down its actors and services, then terminates it. */
  end(): ReturnType<ThreadPort['close']> {
    this.#hasEnded = true;
    this.#answers$.complete();
    const terminate = (): ReturnType<ThreadPort['close']> => {
      this.#subscription.unsubscribe();
      return this.port.close();
    };
    if (!this.#needsClose) return terminate();
    this.port.post({ close: true } satisfies ToThread, []);
    return concat(
      this.#closed$.pipe(
        takeUntil(timer(CLOSE_TIMEOUT_MS, this.scheduler)),
        catchError((error) =>
          concat(
            defer(terminate),
            throwError(() => error),
          ),
        ),
      ),
      defer(terminate),
    );
  }

  #seal(next: { -readonly [Field in keyof ToThread]?: ToThread[Field] }, owned: ArrayBufferLike[]): void {
    this.#waiting = 0;
    const node = this.#node;
    if (node === undefined) return;
    const frames = this.#incoming.splice(0).map(({ from, messages }) => node.inner.handedOn(from, messages));
    const envelopes = this.#envelopes.splice(0);
    if (envelopes.length > 0)
      node.inner.encode(
        node.self,
        envelopes,
        Number.POSITIVE_INFINITY,
        (frame) => frames.push(frame),
        () => {},
      );
    if (frames.length === 0) return;
    next.frames = pack(frames);
    owned.push(next.frames.bytes.buffer);
  }

  #hear(message: FromThread): void {
    const { groups, isReady, heard = 0, failure, answers = [] } = message;
    if (message.isClosed) return failure === undefined ? this.#closed$.complete() : this.#closed$.error(errorOf(failure));
    if (this.#hasEnded) return;
    if (message.needsClose) this.#needsClose = true;
    if (heard > 0) this.#parcel.heard();
    if (failure !== undefined) return this.failed(errorOf(failure));
    if (groups !== undefined) this.loaded(groups);
    const node = this.#node;
    if (node === undefined) return;
    // What it traced comes before what others can know of it.
    this.#tell(message, node);
    this.#write(message, node);
    this.#deliver(message, node);
    for (const answer of answers) this.#answers$.next(answer);
    if (isReady) this.ready();
  }

  /** What leaves was held back until the records before it were durable: those that come with it are others. */
  #deliver({ frames, local = [] }: FromThread, node: NodeOfThreads): void {
    const { self, inner, system, addresses, counters, first } = node;
    for (const [i, frame] of (frames === undefined ? [] : unpack(frames.bytes)).entries()) {
      const to = frames?.to[i] as string;
      if (to === self)
        inner.decode(
          frame,
          (envelope) => system.take(envelope),
          () => counters.count('messages.dropped'),
        );
      else {
        const sent = { to, frame };
        first.note(sent);
        sendFrame(node, sent);
      }
    }
    for (const each of local) system.take(envelopeOf(addresses, each));
  }

  #write({ places = [], records = [], pieces = [] }: FromThread, { journal }: NodeOfThreads): void {
    const writer = this.#writer as JournalWriter;
    // First: the records that come with them are later.
    for (const [place, covers] of places) this.#places.set(place, writer.placeOf(covers));
    for (const each of records)
      writer.append(recordsOf(each)).subscribe({
        error: (error) => this.failed(storageFailure('append to', error)),
        complete: () => {
          const { next } = this.#parcel;
          next.durable = (next.durable ?? 0) + 1;
        },
      });
    for (const { role, place, bytes, isLast } of pieces) {
      const state = this.#pieces.get(place) ?? [];
      this.#pieces.set(place, state);
      state.push(...unpack(bytes));
      if (!isLast) continue;
      const at = this.#places.get(place) as number;
      for (const known of [this.#pieces, this.#places]) known.delete(place);
      from(journal.checkpoint(role, at, state)).subscribe({
        error: (error) => this.failed(storageFailure('write a checkpoint to', error)),
        complete: () => this.#parcel.add('saved', role),
      });
    }
  }

  #tell({ told = [], gauges = [], measured = [], watched = [], isBusy, load }: FromThread, node: NodeOfThreads): void {
    for (const each of told) this.#say(each, node);
    for (const shown of gauges) this.#gauges.set(node.addresses.of(...shown.actor), gaugesOf(shown));
    for (const each of measured) count(each, node.counters);
    if (isBusy) node.pulses.watch();
    if (load !== undefined) this.load = load;
    if (watched.length === 0) return;
    for (const each of watched) this.#watched.add(each);
    this.surround();
  }

  #say(told: Told, { system, addresses, tracer, logger }: NodeOfThreads): void {
    if (told.kind === 'notice') system.notice(addresses.of(...told.from), told.notice);
    else if (told.kind === 'trace') tracer.relay(told.event as TracedEvent);
    else logger[told.level](told.message, told.details);
  }
}

const recordsOf = ({ roles, of, bytes }: Records) =>
  unpack(bytes).map((record, i) => ({ role: roles[of[i] as number] as string, bytes: record }));

/** What was a function there is one here, too. */
const gaugesOf = ({ gauges, returned }: Shown): RoleGauges => {
  const functions = Object.entries(returned).map(([name, value]) => [name, () => value]);
  return { ...gauges, ...Object.fromEntries(functions) };
};

const count = ({ group, kind, name, values }: Measured, counters: Counters): void => {
  const meter = group === undefined ? counters.node : counters.of(group);
  for (const value of values) meter[kind](name, value);
};
