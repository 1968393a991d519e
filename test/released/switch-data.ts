import type { FastQuorums } from '@synod/fast-paxos';
import { expect } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Nodes, type Packages, withNodes } from './data-set.js';
import { legacyReader } from './legacy-reader.js';

const WRITES_PER_RUN = 17;
/** Small limits, so that the data contains snapshots and truncated logs. */
const LOG = { snapshot: { slots: 25 }, tail: 10 };

/** A custom rule, which the log stores as sets of nodes. */
const homeSite: FastQuorums = (members) => ({
  members,
  isFast: (nodes) => nodes.has('a') && nodes.has('b'),
  isPhase1: (nodes) => nodes.size >= 2,
  isPhase2: (nodes) => nodes.size >= 2,
  fingerprint: 'homeSite',
});

/** Returns three groups, with the programs that they start with, or with those that they switch to. */
const groupsOf = ({ core, 'fast-paxos': { CollisionRate, fastMode, fastPaxos } }: Packages, isSwitched: boolean) => {
  const openWithoutGain = () => fastMode((options) => new CollisionRate(options));
  const { group, majority, multiPaxos, quorums, state } = core;
  const list = () =>
    state({
      initial: { items: [] as string[] },
      apply: (value, item: string) => value.items.push(item),
      ...legacyReader(state, (value: { readonly items: readonly string[] }, _query: 'items') => value.items.join(' ')),
    });
  if (!isSwitched)
    return [
      group('to-fast', multiPaxos(LOG), list()),
      group('to-custom', multiPaxos(LOG), list()),
      group('to-classic', fastPaxos(LOG), list(), openWithoutGain()),
    ];
  return [
    group('to-fast', fastPaxos({ ...LOG, startedAs: 'multiPaxos' }), list(), openWithoutGain()),
    group('to-custom', fastPaxos({ ...LOG, startedAs: 'multiPaxos' }), list(), openWithoutGain(), quorums(homeSite)),
    group('to-classic', fastPaxos({ ...LOG, startedAs: 'fastPaxos' }), list(), openWithoutGain(), quorums(majority)),
  ];
};

type Groups = ReturnType<typeof groupsOf>;

const append = async (nodes: Nodes, groups: Groups, prefix: string): Promise<void> => {
  for (let i = 0; i < WRITES_PER_RUN; i++)
    for (const group of groups) await nodes[i % nodes.length]!.of(group).submit(`${prefix}${i}`, LONG_DEADLINE);
};

const expectSwitched = async (nodes: Nodes): Promise<void> => {
  for (const node of nodes)
    await expect
      .poll(() => node.status().groups)
      .toMatchObject({
        'to-fast': { activeProtocol: 'fastPaxos', activeQuorums: 'fastMajority' },
        'to-custom': { activeProtocol: 'fastPaxos', activeQuorums: 'fastSets' },
        'to-classic': { activeProtocol: 'multiPaxos', activeQuorums: 'majority' },
      });
};

/** Groups that have switched their protocol, with writes from before and after the switch. */
export const SWITCH_DATA: DataSet = {
  needs: ['core', 'fast-paxos', 'storage-file'],

  async write(packages, directory) {
    const [first, switched] = [groupsOf(packages, false), groupsOf(packages, true)];
    await withNodes(packages, { directory, parts: first }, (nodes) => append(nodes, first, 'before'));
    await withNodes(packages, { directory, parts: switched, crashes: true }, async (nodes) => {
      await expectSwitched(nodes);
      await append(nodes, switched, 'after');
    });
  },

  read(packages, directory) {
    const groups = groupsOf(packages, true);
    return withNodes(packages, { directory, parts: groups }, async (nodes) => {
      const read = () => Promise.all(groups.map((group) => nodes[2].of(group).query('items', LONG_DEADLINE)));
      const lists = await read();
      await expectSwitched(nodes);
      for (const group of groups) await nodes[0].of(group).submit('reopened', LONG_DEADLINE);
      expect(await read()).toEqual(lists.map((list) => `${list} reopened`));
      return { lists };
    });
  },
};
