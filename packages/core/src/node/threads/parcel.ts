import type { SchedulerLike } from 'rxjs';
import type { ThreadPort } from './port.js';

type Lists<Message> = { -readonly [Field in keyof Message]?: Message[Field] };

/**
 * Gathers what is to be said to another thread: one message a turn. Where the other side says what it has heard, the next message waits for that: a busy
 * thread gets few large ones, which cost it less.
 */
export class Parcel<Message extends object> {
  #next: Lists<Message> = {};
  #owned: ArrayBufferLike[] = [];
  #isDue = false;
  #isUnheard = false;
  #hasMore = false;

  /** `delay`: as `SCHEDULER` takes it. `sealed` may add to what leaves. `isAnswered`: `heard` will be called for each message. */
  constructor(
    private readonly port: Pick<ThreadPort, 'post'>,
    private readonly scheduler: SchedulerLike,
    private readonly delay: number,
    private readonly sealed: (next: Lists<Message>, owned: ArrayBufferLike[]) => void = () => {},
    private readonly isAnswered = false,
  ) {}

  /** What leaves next, to be added to. */
  get next(): Lists<Message> {
    this.#hasMore = true;
    this.#send();
    return this.#next;
  }

  add<Field extends keyof Message>(
    field: Field,
    value: NonNullable<Message[Field]> extends readonly (infer Value)[] ? Value : never,
  ): void {
    const list = (this.next[field] ??= [] as never) as unknown[];
    list.push(value);
  }

  own(buffer: ArrayBufferLike): void {
    this.#owned.push(buffer);
  }

  /** The other side has heard the last message. */
  heard(): void {
    this.#isUnheard = false;
    if (this.#hasMore) this.#send();
  }

  #send(): void {
    if (this.#isDue || this.#isUnheard) return;
    this.#isDue = true;
    this.scheduler.schedule(() => {
      this.#isDue = false;
      this.#hasMore = false;
      this.#isUnheard = this.isAnswered;
      const [next, owned] = [this.#next, this.#owned];
      this.#next = {};
      this.#owned = [];
      this.sealed(next, owned);
      this.port.post(next, owned);
    }, this.delay);
  }
}
