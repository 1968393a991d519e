import { delayWhen, type Observable, Subject, timer, VirtualTimeScheduler } from 'rxjs';
import type { Envelope, Message } from 'synod/core/consensus';
import { shownValue, synodPhrasesWith } from 'synod/core/synod';
import { Transcript } from 'synod/core/tracing';

/** A network in virtual time, drawn line by line. */
export class Stage {
  readonly scheduler = new VirtualTimeScheduler();
  readonly #sent$ = new Subject<Envelope>();
  /** The messages that the network delivers. */
  readonly network$ = this.#sent$.pipe(delayWhen(({ message }) => timer(this.takes(message), this.scheduler)));
  readonly #transcript: Transcript;
  private readonly write: (line: string) => void;
  private readonly takes: (message: Message) => number;

  /** `takes`: the latency of a message, in ms. */
  constructor(write: (line: string) => void, takes: (message: Message) => number = () => 1) {
    this.write = write;
    this.takes = takes;
    this.#transcript = new Transcript(write, { phrasebook: synodPhrasesWith(shownValue) });
  }

  /** Runs an agent until the returned function is called. */
  enter(agent$: Observable<Envelope>): () => void {
    const played = agent$.subscribe((envelope) => {
      this.#transcript.tell({ event: 'send', at: this.scheduler.now(), ...envelope.from, to: envelope.to, message: envelope.message });
      this.#sent$.next(envelope);
    });
    return () => played.unsubscribe();
  }

  /** Schedules `act` at the given time, in ms. */
  at(time: number, act: () => void): void {
    this.scheduler.schedule(act, time - this.scheduler.now());
  }

  say(line: string): void {
    this.#transcript.end();
    this.write(line);
  }

  /** Advances virtual time until no event is pending. */
  play(): void {
    this.scheduler.flush();
    this.#transcript.end();
  }
}
