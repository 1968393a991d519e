import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { answered, called } from './command.js';
import { threeNodes } from './nodes.js';

/**
 * Stands before the port of a node. Once that is asked for `path` it is gone: `end` is called, and the caller gets half an answer at most. Of several
 * gates with the same `gone`, only the first.
 */
const gateTo = async (url: string, path: string, end: () => unknown, gone = new Set<string>()): Promise<string> => {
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

test('a change of members goes on through another node when the one that was asked is gone', async () => {
  const { at, node, leader, start } = await threeNodes();
  const first = leader();
  const { exit, out } = await answered(['members', 'add', 'd', '--at', at()], undefined, (line) => {
    if (line.includes('has not contacted')) void node(first).stop();
    if (line.includes('continuing through')) void start('d');
  });
  expect(out).toMatch(/^the node at \S+ stopped responding; continuing through [abc]$/m);
  expect([exit, out.split('\n').at(-2)]).toEqual([0, 'done: d is a member']);
});

test('a change needs a new confirmation if the voters have changed in the meantime', async () => {
  const { at, node } = await threeNodes();
  const questions: string[] = [];
  const { exit, out } = await answered(['members', 'remove', 'c', '--at', at()], async (question) => {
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

test('the lead is transferred though the node that has it is gone when it is asked', async () => {
  const { at, node, leader, url } = await threeNodes();
  const first = leader();
  const [to, other] = ['a', 'b', 'c'].filter((id) => id !== first) as [string, string];
  const gate = await gateTo(url(first), '/transfer', () => node(first).stop());
  const { exit, out } = await called('transfer', '--to', to, '--at', `${gate},${at(to, other)}`);
  // Nodes that have nothing to do pass the lead on by themselves.
  expect([exit, out]).toEqual([0, expect.stringMatching(new RegExp(`^${to} leads group counters (now|already)\n$`))]);
});

test('a backup that one node breaks off is taken from another', async () => {
  const { url } = await threeNodes();
  const where = await mkdtemp(join(tmpdir(), 'synod-command-'));
  onTestFinished(() => rm(where, { recursive: true }));
  const gone = new Set<string>();
  const gates = await Promise.all(['a', 'b'].map((id) => gateTo(url(id), '/backup', () => undefined, gone)));
  const { exit, out } = await called('backup', join(where, 'shop'), '--at', gates.join());
  expect([exit, out]).toEqual([0, expect.stringContaining(`as read from node ${gone.has(url('a')) ? 'b' : 'a'}`)]);
});
