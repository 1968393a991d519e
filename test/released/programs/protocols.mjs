import { group, multiPaxos, partitioned, state } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { fastPaxos } from '@synod/fast-paxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { PATIENT, print, startThreeNodes, stopAll } from './support/index.mjs';

const digits = () =>
  state({
    initial: { number: 7 },
    apply: (value, digit) => (value.number = value.number * 10 + digit),
    undo: (value) => {
      const { number } = value;
      return () => {
        value.number = number;
      };
    },
    read: (value) => value.number,
  });
/** Releases up to 0.13 refuse the option that later ones require. */
const unconfirmed = (create) => {
  try {
    return create({ confirm: false });
  } catch {
    return create({});
  }
};
const groups = {
  'Multi-Paxos': group('multi', multiPaxos(), digits()),
  'Fast Paxos': group('fast', fastPaxos(), digits()),
  EPaxos: group(
    'egalitarian',
    unconfirmed((settings) => epaxos(digits(), { command: () => 'number', query: () => 'number' }, settings)),
  ),
  'Speculative Paxos': group(
    'speculative',
    unconfirmed((settings) => speculativePaxos(digits(), settings)),
  ),
};
const shards = partitioned('shards', 4, multiPaxos(), digits());

const nodes = await startThreeNodes([...Object.values(groups), shards]);
for (const [name, part] of Object.entries(groups)) {
  for (const [i, node] of nodes.entries()) print(`${name} command`, await node.of(part).submit(i + 1, PATIENT));
  print(`${name} query`, await nodes[0].of(part).query('number', PATIENT));
}
for (const key of ['ada', 'ben', 'cy', 'zoë', 'order-1042'])
  print(`partition of ${key}`, [shards.partitionOf(key), await nodes[1].of(shards).submit(key, 5, PATIENT)]);
await stopAll(nodes);
