import { memoryStorage, memoryTransport, multiPaxos, replicated } from '@synod/core';
import { operator } from '@synod/operator';
import { expect, test, vi } from 'vitest';
import { freePorts } from '../../support/machine.js';
import { RealTimeNodes } from '../../support/real-time-nodes.js';
import { showDataInMessages } from '../../support/show-data.js';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { called, runInteractively } from '../command.js';

showDataInMessages();

const TOKEN = 'a-token-for-the-repair-test';

/** In format 11, every replica runs the commands. */
const fees = (fee: number, confirm = true) =>
  replicated({
    name: 'fees',
    protocol: multiPaxos({ format: 11, confirm }),
    initial: { total: 0 },
    commands: { charge: (value) => void (value.total += fee) },
    reads: { total: (value) => value.total },
  });

test('"synod why" shows a tie, and "synod repair" ends it once the operator confirms', async () => {
  // Confirmation would end the tie by itself.
  const programs = [fees(3, false), fees(7, false)] as const;
  const [ids, ports] = [['a', 'b'], await freePorts(2)];
  const nodes = new RealTimeNodes({
    ids,
    parts: (id, network) => [
      memoryTransport(network),
      memoryStorage(),
      operator({ listen: `127.0.0.1:${ports[ids.indexOf(id)]}`, token: TOKEN }),
      programs[id === 'a' ? 0 : 1],
    ],
  });
  await nodes.startAll();
  const [client, at] = [nodes.node('a').of(programs[0]), ['--at', ports.map((port) => `127.0.0.1:${port}`).join()]];
  const repair = (...args: string[]) => called('repair', ...at, '--token', TOKEN, ...args);
  await client.total(undefined, LONG_DEADLINE);
  expect((await repair('--from', 'b', '--yes')).errors).toMatch(/name\s+it\s+with\s+--group/);

  await client.charge(undefined, LONG_DEADLINE);
  const why = async () => (await called('why', ...at)).out.replace(/\s+/g, ' ');
  await expect
    .poll(why)
    .toMatch(/2 states: one on a; one on b\. The states differ first at value\.total: it is 3 at a, and 7 at b.*synod repair/);
  for (const args of [['--yes'], ['--from', 'x', '--yes'], ['--from', 'b']]) expect((await repair(...args)).exit).not.toBe(0);
  expect(await client.total(undefined, { consistency: 'local' })).toBe(3);

  const onlyA = ['--at', `127.0.0.1:${ports[0]}`];
  const advised = /"synod (repair [^"]*)"/.exec((await called('why', ...onlyA)).out)?.[1];
  expect(advised).toBe(`repair --group fees --from NODE ${at.join(' ')}`);
  expect(await called('repair', ...onlyA, '--token', TOKEN, '--from', 'b', '--yes')).toMatchObject({
    exit: 0,
    out: 'a copied the state of b in group fees\n',
  });
  expect(await client.total(undefined, { consistency: 'local' })).toBe(7);
  await expect.poll(why).not.toContain('different states');
});

/** Starts three nodes that confirm their writes. Only c charges another fee. */
const startWithEditedCommand = async () => {
  const [ids, usual, edited, ports] = [['a', 'b', 'c'], fees(3), fees(7), await freePorts(3)];
  const nodes = new RealTimeNodes({
    ids,
    parts: (id, network) => [
      memoryTransport(network),
      memoryStorage(),
      operator({ listen: `127.0.0.1:${ports[ids.indexOf(id)]}`, token: TOKEN }),
      id === 'c' ? edited : usual,
    ],
  });
  await nodes.startAll();
  const [client, at] = [nodes.node('a').of(usual), ['--at', ports.map((port) => `127.0.0.1:${port}`).join()]];
  await client.total(undefined, LONG_DEADLINE);
  return { nodes, client, at };
};

test('by default, "synod repair" covers a group that refuses writes because a replica that is down is needed to decide', async () => {
  const { nodes, client, at } = await startWithEditedCommand();
  await nodes.node('b').stop();
  const charged = client.charge(undefined, LONG_DEADLINE).catch(() => {});
  await expect.poll(async () => (await called('why', '--json', ...at)).out).toContain('REPLICAS_DISAGREE');
  const { errors } = await called('repair', ...at, '--token', TOKEN, '--from', 'a', '--yes');
  expect(errors).toContain('repairing group fees');
  await charged;
  expect(await client.total(undefined, LONG_DEADLINE)).toBe(3);
});

test('"synod repair" says which acknowledged writes it may lose, also with --yes', async () => {
  const { at } = await startWithEditedCommand();
  const args = ['repair', ...at, '--token', TOKEN, '--from', 'c', '--group', 'fees'];
  const warning =
    'Acknowledged writes that c lacks are lost if only stopped nodes know of them, or if the group does not confirm its writes.';
  const questions: string[] = [];
  await runInteractively(args, async (question) => void questions.push(question));
  expect(questions).toEqual([expect.stringContaining(warning)]);
  expect((await called(...args, '--yes')).errors.replace(/\s+/g, ' ')).toContain(`${warning} repairing group fees`);
});

test('"synod repair" allows the loss of an unsaved state only with --discard-unsaved, and says so', async () => {
  const { nodes, at } = await startWithEditedCommand();
  const repairOthers = vi.spyOn(nodes.node('a'), 'repairOthers');
  const args = ['repair', ...at, '--token', TOKEN, '--from', 'a', '--group', 'fees'];
  const questions: string[] = [];
  for (const flags of [[], ['--discard-unsaved']]) {
    await runInteractively([...args, ...flags], async (question) => void questions.push(question));
    await called(...args, ...flags, '--yes');
  }
  expect(questions.map((question) => question.includes('lost for good'))).toEqual([false, true]);
  expect([0, -1].map((i) => repairOthers.mock.calls.at(i)?.[0].discardUnsaved)).toEqual([false, true]);
});
