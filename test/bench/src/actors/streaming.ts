/** The actor and the loads of the benchmark of histories and tasks. */
import { setTimeout as sleep } from 'node:timers/promises';
import { actorContext, DurableActor, type DurableActorsClient, history } from '@synod/durable-actors';
import type { Subscription } from 'rxjs';

const LONG = { deadline: 60_000 };
const ENTRIES_PER_FILL = 5000;
const TEXT = 'x'.repeat(40);

/** The time in ms, comparable between the processes of this machine. */
const preciseNow = (): number => performance.timeOrigin + performance.now();

export class Room extends DurableActor {
  readonly posts = history<{ readonly sentAt: number; readonly text: string }>(this, 'posts');
  readonly ctx = actorContext(this);

  post(sentAt: number) {
    this.posts.append({ sentAt, text: TEXT });
  }
  fill(count: number) {
    for (let i = 0; i < count; i++) this.post(0);
  }
  length() {
    return this.posts.next;
  }
  startStream(until: number) {
    this.ctx.startTask('stream').stream(until);
  }
  async stream(until: number) {
    while (Date.now() < until) await this.ctx.call.post(0);
  }
}

/** `readCount` returns the number of reads that this node has made. */
export const streamingRequests = ({ Room: rooms, stats }: DurableActorsClient<{ Room: typeof Room }>, readCount: () => number) => {
  let subscriptions: Subscription[] = [];
  let readsBefore = 0;
  /** For each decoded entry, the delay until its last subscriber received it. */
  const delaysMs = new Map<object, number>();
  return {
    async fillHistory(key: string, count: number) {
      for (let done = 0; done < count; done += ENTRIES_PER_FILL) await rooms(key, LONG).fill(Math.min(ENTRIES_PER_FILL, count - done));
    },

    /** Appends in a closed loop. Each caller pauses after each call. */
    async append(key: string, callers: number, count: number, pauseMs: number) {
      let left = count;
      const caller = async (): Promise<void> => {
        while (left-- > 0) {
          await rooms(key, LONG).post(preciseNow());
          if (pauseMs > 0) await sleep(pauseMs);
        }
      };
      await Promise.all(Array.from({ length: callers }, caller));
    },

    /** Resolves once every subscriber has received the last stored entry. */
    async subscribe(key: string, count: number) {
      const subscribe = (resolve: (value?: unknown) => void): void => {
        const subscription = rooms.history$(key, 'posts', { last: 1 }).subscribe(({ entry }) => {
          delaysMs.set(entry, preciseNow() - entry.sentAt);
          resolve();
        });
        subscriptions.push(subscription);
      };
      await Promise.all(Array.from({ length: count }, () => new Promise(subscribe)));
      delaysMs.clear();
      readsBefore = readCount();
    },

    async unsubscribe() {
      for (const subscription of subscriptions) subscription.unsubscribe();
      subscriptions = [];
      return { delaysMs: [...delaysMs.values()], reads: readCount() - readsBefore };
    },

    /** Runs tasks that append through calls as fast as they can, and resolves with the number of their entries. */
    async stream(tasks: number, seconds: number) {
      const keys = Array.from({ length: tasks }, (_, i) => `stream ${i}`);
      const until = Date.now() + seconds * 1000;
      await Promise.all(keys.map((key) => rooms(key, LONG).startStream(until)));
      while ((await stats(LONG)).messages > 0) await sleep(200);
      return (await Promise.all(keys.map((key) => rooms(key, LONG).length()))).reduce((sum, length) => sum + length);
    },
  };
};
