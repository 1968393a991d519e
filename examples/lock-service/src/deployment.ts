import { colocated, group, multiPaxos } from 'synod';
import { lockTable } from 'synod/coordination';

export const NODES = ['a', 'b', 'c'] as const;

export const cluster = colocated(NODES);

export const locks = group('locks', multiPaxos(), lockTable());
