import type { Target } from '../closed-loop.js';
import { Connection } from './connection.js';
import { EtcdConnection } from './etcd-connection.js';
import { JetStreamConnection } from './jetstream-connection.js';
import type { OpenConnection } from './open-connection.js';

/** The wire protocols of the measured servers. */
export type Language = 'redis' | 'etcd' | 'jetstream';

const OPEN: Readonly<Record<Language, (port: number, value: string) => Promise<OpenConnection>>> = {
  redis: Connection.to,
  etcd: EtcdConnection.to,
  jetstream: JetStreamConnection.to,
};

/** Returns a function that opens connections to `port`. It reuses those of the previous load if their number is equal. */
export const connections = (language: Language, port: number, bytes: number): ((count: number) => Promise<readonly Target[]>) => {
  let open: OpenConnection[] = [];
  return async (count) => {
    if (open.length === count) return open;
    for (const connection of open.splice(0)) connection.close();
    open = await Promise.all(Array.from({ length: count }, () => OPEN[language](port, 'x'.repeat(bytes))));
    return open;
  };
};
