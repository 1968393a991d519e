import type { BuiltInEvent } from '@synod/core';

export type ListeningAddresses = { redis?: string; peers: string | undefined; clients?: string; operators?: string };

/** A line of the store's log: an event or log line of its node, or a report of the store itself, which is not on `node.events$`. */
export type StoreEvent =
  | BuiltInEvent
  | Readonly<
      | ({ event: 'listening'; data: string } & ListeningAddresses)
      | { event: 'still recovering' | 'still starting'; data: string; seconds: number; servers?: string; join?: string; reason?: string }
      | { event: 'log'; level: 'info' | 'warn' | 'error'; reason: string; details?: object }
      | { event: 'still stopping'; data: string; seconds: number }
      | {
          event: 'storage' | 'certificates refused' | 'has no maxmemory' | 'lets in fewer clients' | 'lets no Redis clients in';
          reason: string;
        }
    >;
