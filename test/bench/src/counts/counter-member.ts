import { join } from 'node:path';
import { colocated, logger, memoryStorage, multiPaxos, partitioned, silentLogger, startNode, state } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import type { Counters, Member, MemberOptions } from './messages.js';

const IDS = ['a', 'b', 'c'];
const LONG_DEADLINE = { deadline: 120_000 };

export const startCounterMember = async (
  { layout, storage, blockMs, settings }: Counters,
  { index, ports, directory }: MemberOptions,
): Promise<Member> => {
  const neverNotified = new Int32Array(new SharedArrayBuffer(4));
  const counter = state({
    initial: { total: 0 },
    apply: (value, amount: number) => {
      if (blockMs !== undefined) Atomics.wait(neverNotified, 0, 0, blockMs);
      return (value.total += amount);
    },
    read: (value) => value.total,
  });
  const counters = partitioned('counters', layout, multiPaxos(settings), counter);
  const self = IDS[index] as string;
  const peers = Object.fromEntries(IDS.map((id, i) => [id, `127.0.0.1:${ports[i]}`]));
  const node = await startNode(
    { self, cluster: colocated(IDS) },
    tcpTransport({ listen: peers[self] as string, peers }),
    storage === 'file' ? fileStorage({ directory: join(directory, self) }) : memoryStorage(),
    logger(silentLogger),
    counters,
  );
  const { all } = node.of(counters);
  let next = 0;
  const submit = (): Promise<number> => all[next++ % all.length]!.submit(1, LONG_DEADLINE);
  return {
    submit,
    async connect() {
      await Promise.all(all.map(submit));
      return IDS.indexOf(Object.values(node.status().groups)[0]?.leader as string);
    },
  };
};
