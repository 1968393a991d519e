import { ContainerModule } from 'inversify';
import { actorContext, DurableActor, type DurableActorContext, durableActors, history } from 'synod/durable-actors';
import type { ChatEvent } from './protocol.ts';

export interface Model {
  readonly name: string;
  stream(prompt: string, signal: AbortSignal): AsyncIterable<string>;
}

const MAX_QUESTION_CHARS = 2_000;

export class Conversation extends DurableActor {
  state = { isAnswering: false };
  readonly events = history<ChatEvent>(this, 'events', { maxEntries: 10_000 });
  readonly ctx: DurableActorContext<Conversation> = actorContext(this);
  private readonly model: Model;

  constructor(model: Model) {
    super();
    this.model = model;
  }

  ask(text: string): void {
    if (text.trim() === '' || text.length > MAX_QUESTION_CHARS) throw new Error(`A question has 1 to ${MAX_QUESTION_CHARS} characters.`);
    if (this.state.isAnswering) throw new Error('Wait for the answer, or stop it.');
    this.state.isAnswering = true;
    this.events.append({ type: 'question', text });
    this.ctx.startTask('answer', { onResult: 'complete', onError: 'fail', maxAttempts: 3 }).generate(text);
  }

  questions(): string[] {
    return this.events.read().flatMap((event) => (event.type === 'question' ? [event.text] : []));
  }

  /** Runs as a task, so `stop` does not wait for it. If its node fails, it starts again on another one. */
  async generate(prompt: string): Promise<void> {
    await this.ctx.call.record({ type: 'start', attempt: this.ctx.attempt, model: this.model.name });
    for await (const text of this.model.stream(prompt, this.signal)) await this.ctx.call.record({ type: 'chunk', text });
  }

  record(event: ChatEvent): void {
    this.events.append(event);
  }

  stop(): void {
    if (!this.state.isAnswering) return;
    this.ctx.cancelTask('answer');
    this.#end('stopped');
  }

  complete(): void {
    this.#end('complete');
  }

  fail(): void {
    this.#end('failed');
  }

  #end(outcome: 'complete' | 'stopped' | 'failed'): void {
    this.state.isAnswering = false;
    this.events.append({ type: 'end', outcome });
  }
}

export const chat = durableActors({ actors: { Conversation }, drainTimeout: 1_000 });

/** Makes the node pass `model` to each conversation. */
export const withModel = (model: Model) =>
  new ContainerModule(({ bind }) => void bind(Conversation).toDynamicValue(() => new Conversation(model)));
