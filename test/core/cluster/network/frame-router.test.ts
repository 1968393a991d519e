import { VirtualScheduler } from '@synod/core/simulation';
import { Subject } from 'rxjs';
import { expect, test } from 'vitest';
import { FrameRouter } from '../../../../packages/core/src/cluster/network/frame-router.js';

/** A router that rejects every frame during the cluster-id handshake. A frame consists of its sender's name. */
const rejectingRouter = () => {
  const [scheduler, inbound$, replies] = [new VirtualScheduler(), new Subject<string>(), [] as string[]];
  const transport = { inbound$, capabilities: { maxFrameBytes: 4096 }, answer: (node: string) => replies.push(node) };
  const codec = {
    decode: (node: string, _: unknown, refuse: (why: string, detail: string, replyTo: string) => void) => refuse('introduction', '', node),
    clusterIdFrame: (node: string) => node,
  };
  new FrameRouter(transport as never, scheduler, { count() {} } as never, {} as never, {} as never).deliverTo({} as never, codec as never);
  const receive = (senders: Iterable<string>): void => {
    for (const node of senders) inbound$.next(node);
  };
  return { scheduler, receive, replies };
};

test('a busy sender of rejected frames does not use up the reply to another', () => {
  const { scheduler, receive, replies } = rejectingRouter();
  receive('aaadad');
  scheduler.runUntil(100);
  receive('aad');
  expect(replies).toEqual([...'adad']);
});

test('the replies to rejected frames are bounded, however many names the senders use', () => {
  const { receive, replies } = rejectingRouter();
  receive(Array.from({ length: 100 }, (_, i) => `client-${i}`));
  expect(replies).toHaveLength(16);
});
