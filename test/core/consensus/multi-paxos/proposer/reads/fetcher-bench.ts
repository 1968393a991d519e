import type { Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import type { StateStreamFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/proposer/reads/state-stream-fetcher.js';

export const RETRY_MS = 300;

interface FetcherBench {
  /** The arguments of a fetcher's constructor. */
  readonly given: ConstructorParameters<typeof StateStreamFetcher>;
  /** Its messages to the learners and to its clients. */
  readonly sent: Message[];
  readonly clock: { now: number };
  readonly timers: string[];
  /** Returns the learners that it has sent requests to since the last call. */
  asked(): string[];
  /** Returns the results that it has delivered since the last call. */
  completed(): unknown[];
}

/** Returns the dependencies of a fetcher on node A that reads from these learners. */
export const proposer = (...learners: string[]): FetcherBench => {
  const sent: Message[] = [];
  const asked: string[] = [];
  const clock = { now: 0 };
  const timers: string[] = [];
  const address = (role: string, node: string) => ({ role, node });
  const context = { self: { node: 'A' }, now: () => clock.now, random: new SeededRandom(1), address };
  const effects = {
    send: ({ role, node }: ReturnType<typeof address>, message: Message) => {
      sent.push(message);
      if (role === 'learner') asked.push(node);
    },
    startTimer: (name: string) => timers.push(name),
  };
  const given = [context, effects, { learners }, RETRY_MS] as unknown as FetcherBench['given'];
  const completed = () => sent.splice(0).flatMap((message) => ('found' in message ? [message.found] : []));
  return { sent, asked: () => asked.splice(0), completed, clock, timers, given };
};
