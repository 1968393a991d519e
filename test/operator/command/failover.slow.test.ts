import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { called, runInteractively } from '../command.js';
import { threeNodes } from '../nodes.js';

/** The command does not send a node's own token through a proxy. */
const TOKEN = 'the-token-of-this-test';

/**
 * Starts a proxy for an admin server. A request for `path` calls `end`, gets a truncated response, and closes the proxy. Among proxies that
 * share `gone`, only the first such request fails.
 */
const failingProxy = async (url: string, path: string, end: () => unknown, gone = new Set<string>()): Promise<string> => {
  const server = createServer((asked, response) => {
    if (!asked.url?.startsWith(path) || gone.size > 0) {
      request(`${url}${asked.url}`, { method: asked.method, headers: asked.headers }, (answer) => answer.pipe(response)).end();
      return;
    }
    gone.add(url);
    void Promise.resolve(end()).then(() => {
      response.writeHead(200);
      response.write('{', () => response.destroy());
      server.close();
      server.closeAllConnections();
    });
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
};

test('a membership change continues through another node when the first one stops', async () => {
  const { at, node, leader, start } = await threeNodes();
  const first = leader();
  const { exit, out } = await runInteractively(['members', 'add', 'd', '--at', at()], undefined, (line) => {
    if (line.includes('has not contacted')) void node(first).stop();
    if (line.includes('continuing through')) void start('d');
  });
  expect(out).toMatch(/^the node at \S+ stopped responding; continuing through [abc]$/m);
  expect([exit, out.split('\n').at(-2)]).toEqual([0, 'done: d is a member']);
});

test('a change needs a new confirmation if the voters have changed in the meantime', async () => {
  const { at, node } = await threeNodes();
  const questions: string[] = [];
  const { exit, out } = await runInteractively(['members', 'remove', 'c', '--at', at()], async (question) => {
    questions.push(question);
    if (questions.length === 1) {
      await node('a').members.change({ roles: { b: ['learner', 'proposer'] } });
      // The command reads the roles from the nodes' lists, which are updated later.
      const rolesOfB = (at: string) =>
        node(at)
          .members.list()
          .find((member) => member.node === 'b')?.roles;
      for (const id of ['a', 'b', 'c']) await expect.poll(() => rolesOfB(id)).toHaveLength(2);
    } else expect(node('a').members.list().length).toBe(3);
  });
  expect(questions).toEqual([
    expect.stringContaining('Then a and b vote'),
    expect.stringMatching(/^The members have changed in the meantime\. .*Then a is the only voter/),
  ]);
  expect([exit, out.split('\n').at(-2)]).toEqual([0, 'done: c can be shut down, and its data deleted']);
});

test('leadership is transferred although the leader stops during the request', async () => {
  const { at, node, leader, url } = await threeNodes({ token: TOKEN });
  const first = leader();
  const [to, other] = ['a', 'b', 'c'].filter((id) => id !== first) as [string, string];
  const proxy = await failingProxy(url(first), '/transfer', () => node(first).stop());
  const { exit, out } = await called('transfer', '--to', to, '--at', `${proxy},${at(to, other)}`, '--token', TOKEN);
  // A leader that stops transfers leadership by itself.
  expect([exit, out]).toEqual([0, expect.stringMatching(new RegExp(`^${to} leads group counters (now|already)\n$`))]);
});

test('a backup that one node aborts is taken from another', async () => {
  const { url } = await threeNodes({ token: TOKEN });
  const where = await mkdtemp(join(tmpdir(), 'synod-command-'));
  onTestFinished(() => rm(where, { recursive: true }));
  const gone = new Set<string>();
  const proxies = await Promise.all(['a', 'b'].map((id) => failingProxy(url(id), '/backup', () => undefined, gone)));
  const { exit, out } = await called('backup', join(where, 'shop'), '--at', proxies.join(), '--token', TOKEN);
  expect([exit, out]).toEqual([0, expect.stringContaining(`as read from node ${gone.has(url('a')) ? 'b' : 'a'}`)]);
});
