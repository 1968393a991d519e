import { runNode } from '@synod/run';
import { natsTransport } from '@synod/transport-nats';
import { serve } from './events.mjs';
import { chat } from './room.mjs';

await runNode([natsTransport({ servers: process.env.NATS_URL ?? 'nats://127.0.0.1:4222' }), chat], serve);
