import { createServer, type RequestListener, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { fetchStatusText } from '../../../packages/operator/src/live/fetch-peer-status.js';
import { StatusFeed } from '../../../packages/operator/src/live/status-feed.js';
import type { HistoryMessage, NodeMessage, NodesMessage } from '../../../packages/playground/src/live/feed-messages.js';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';
import { threeNodes } from '../nodes.js';

type FeedMessage = NodesMessage | NodeMessage | HistoryMessage;

/** A client of the dashboard's event stream. */
class Viewer {
  readonly #messages: FeedMessage[] = [];
  readonly ended: Promise<void>;
  #onMessage = (): void => {};

  private constructor(
    answer: AsyncIterable<string>,
    readonly leave: () => void,
  ) {
    this.ended = this.#read(answer).catch(() => {});
  }

  static at(url: string): Promise<Viewer> {
    return new Promise((resolve, reject) => {
      const asked = request(`${url}/live`, (answer) => resolve(new Viewer(answer.setEncoding('utf8'), () => asked.destroy())));
      onTestFinished(() => void asked.destroy());
      asked.on('error', reject).end();
    });
  }

  async #read(answer: AsyncIterable<string>): Promise<void> {
    let rest = '';
    for await (const chunk of answer) {
      const events = (rest + chunk).split('\n\n');
      rest = events.pop() as string;
      this.#messages.push(...events.map((event) => JSON.parse(event.slice(event.indexOf('data: ') + 6))));
      this.#onMessage();
    }
  }

  /** The messages of all problems reported for `node` so far. */
  problemsOf(node: string): readonly string[] {
    return this.#messages.filter(isProblemOf(node)).map(({ problem }) => problem.message);
  }

  /** Resolves with the first message that matches. */
  async receives<Wanted extends FeedMessage>(isIt: (message: FeedMessage) => message is Wanted): Promise<Wanted> {
    for (let next = 0; ; next++) {
      while (next >= this.#messages.length) await new Promise<void>((resolve) => (this.#onMessage = resolve));
      const message = this.#messages[next] as FeedMessage;
      if (isIt(message)) return message;
    }
  }
}

type StatusMessage = Extract<NodeMessage, { status: unknown }>;
type ProblemMessage = Extract<NodeMessage, { problem: unknown }>;
const isStatusOf =
  (node: string) =>
  (message: object): message is StatusMessage =>
    'status' in message && 'node' in message && message.node === node;
const isProblemOf =
  (node: string) =>
  (message: object): message is ProblemMessage =>
    'problem' in message && 'node' in message && message.node === node;

const placesOfThree = async (): Promise<Readonly<Record<string, string>>> => {
  const [a, b, c] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  return { a, b, c } as Record<string, string>;
};

test('one node streams the status of all nodes, and the reason why one does not respond', async () => {
  const { node, url, leader } = await threeNodes({}, { places: await placesOfThree() });
  const viewer = await Viewer.at(url('a'));
  const { status } = await viewer.receives(isStatusOf('b'));
  expect(status).toMatchObject({ node: 'b', groups: { counters: { leader: leader() } }, lately: { commands: {} } });
  expect(status.events).toContainEqual(
    expect.objectContaining({ event: expect.stringMatching(/leading|following/), time: expect.any(Number) }),
  );
  const { hour } = await viewer.receives((message): message is HistoryMessage => 'hour' in message && message.node === 'b');
  expect(hour).toMatchObject({ every: 30_000, curves: { commands: [] } });
  await node('c').stop();
  // A request that is in flight when the node stops fails with another reason.
  await expect.poll(() => viewer.problemsOf('c').at(-1)).toMatch(/^no response from 127\.0\.0\.1:\d+: nothing listens there$/);
  await viewer.receives((message): message is ProblemMessage => 'problem' in message && message.problem.portState === 'CLOSED');
  await node('a').stop();
  await viewer.ended;
});

test('the feed follows the members, at the addresses that they publish', async () => {
  const { node, url, start } = await threeNodes();
  const viewer = await Viewer.at(url('a'));
  await viewer.receives(isStatusOf('c'));
  await Promise.all([start('d'), node('a').members.change({ add: ['d'] }, { deadline: 60_000 })]);
  await viewer.receives(isStatusOf('d'));
  await node('a').members.change({ remove: ['c'] }, { deadline: 60_000 });
  const { others } = await viewer.receives(
    (message): message is NodesMessage => 'others' in message && 'd' in message.others && !('c' in message.others),
  );
  expect(others).toEqual({ b: new URL(url('b')).host, d: new URL(url('d')).host });
});

test('the page is one file, and runs no other script than its own', async () => {
  const { url } = await threeNodes();
  const page = await fetch(url('a'));
  expect(page.headers.get('content-security-policy')).toMatch(/default-src 'none';.* script-src 'sha256-[^']+';/);
  const html = await page.text();
  expect(html).toContain('<div id="page">');
  expect(html).not.toMatch(/<script[^>]* src=|<link[^>]* rel="stylesheet"/);
});

/** Starts an HTTP server, and resolves with its port. */
const serve = async (answer: RequestListener): Promise<number> => {
  const server = createServer(answer);
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  return (server.address() as AddressInfo).port;
};

/** A feed of only node a, which counts its status samples. */
const countingFeed = async () => {
  const asked = { times: 0 };
  const feed = new StatusFeed({ self: 'a', status: () => ({ times: ++asked.times }), others: async () => [] });
  onTestFinished(() => feed.close());
  let left = (): void => {};
  const isLeft = new Promise<void>((resolve) => {
    left = resolve;
  });
  const port = await serve((_, response) => {
    feed.addViewer(response);
    response.once('close', left);
  });
  return { asked, url: `http://127.0.0.1:${port}`, isLeft };
};

test('the status is sampled once for all viewers, and not at all after the last has left', async () => {
  const [one, control] = await Promise.all([countingFeed(), countingFeed()]);
  const viewer = await Viewer.at(one.url);
  await viewer.receives(isStatusOf('a'));
  viewer.leave();
  await one.isLeft;
  const { times } = one.asked;
  const [first, second] = [await Viewer.at(control.url), await Viewer.at(control.url)];
  // If the node were sampled for each viewer, no two would receive the same sample.
  const isThird = (message: object): message is StatusMessage =>
    isStatusOf('a')(message) && (message.status as unknown as { times: number }).times === 3;
  await Promise.all([first.receives(isThird), second.receives(isThird)]);
  expect(one.asked.times).toBe(times);
});

test('a foreign server and an unfinished response are reported, and viewers are limited to ten', async () => {
  const [stranger, endless] = [
    await serve((_, response) => response.writeHead(404).end()),
    await serve((_, response) => response.write('{')),
  ];
  const [own] = await freePorts(1);
  const places = { a: `127.0.0.1:${own}`, b: `127.0.0.1:${stranger}`, c: `127.0.0.1:${endless}` };
  const { url } = await threeNodes({ nodes: places });
  const viewer = await Viewer.at(url('a'));
  await expect.poll(() => viewer.problemsOf('b')).toContain(`the server at ${places.b} is not a Synod node`);
  await expect.poll(() => viewer.problemsOf('c')).toContain(`the node at ${places.c} did not finish its response in time`);
  for (let more = 1; more < 10; more++) await Viewer.at(url('a'));
  expect((await fetch(`${url('a')}/live`)).status).toBe(503);
});

test('repeated status requests do not leak event listeners', async () => {
  const port = await serve((_, response) => response.end('{}'));
  const warnings: Error[] = [];
  const onWarning = (warning: Error): void => void warnings.push(warning);
  process.on('warning', onWarning);
  onTestFinished(() => void process.off('warning', onWarning));
  const place = { name: 'b', host: '127.0.0.1', port, text: `127.0.0.1:${port}` };
  for (let times = 0; times < 15; times++) await fetchStatusText(place, new AbortController().signal);
  await new Promise(setImmediate);
  expect(warnings).toEqual([]);
});

test('one slow sample does not delay the next', async () => {
  const port = await serve((_, response) => feed.addViewer(response));
  let times = 0;
  const status = () => {
    // The first sample seems to take an hour.
    if (++times === 1) {
      const end = performance.now() + 3_600_000;
      const clock = vi.spyOn(performance, 'now').mockImplementation(() => {
        clock.mockRestore();
        return end;
      });
    }
    return {};
  };
  const feed = new StatusFeed({ self: 'a', status, others: async () => [] });
  onTestFinished(() => feed.close());
  await Viewer.at(`http://127.0.0.1:${port}`);
  await expect.poll(() => times).toBeGreaterThan(1);
});

test('viewers receive keep-alives between status samples', async () => {
  const port = await serve((_, response) => feed.addViewer(response));
  // A slow status makes the feed lengthen its sampling interval.
  const status = () => {
    for (const end = performance.now() + 50; performance.now() < end;);
    return {};
  };
  const feed = new StatusFeed({ self: 'a', status, others: async () => [] });
  onTestFinished(() => feed.close());
  const viewer = await Viewer.at(`http://127.0.0.1:${port}`);
  await viewer.receives((message): message is NodeMessage => Object.keys(message).length === 0);
});
