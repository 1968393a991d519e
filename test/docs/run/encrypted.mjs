import { encrypted } from '@synod/encryption';
import { runNode } from '@synod/run';
import { fileStorage } from '@synod/storage-file';
import { serve } from './events.mjs';
import { chat } from './room.mjs';

const keys = { current: '2026', keys: { 2026: Buffer.from(process.env.SYNOD_KEY ?? '', 'base64') } };

await runNode(({ directory }) => [encrypted(fileStorage({ directory }), keys), chat], serve);
