// Decodes each input line (MessagePack in base64), and prints the result as JSON.
import { createInterface } from 'node:readline';
import { msgpack } from '../../../packages/core/dist/index.js';

const codec = msgpack();
const found = (bytes) => {
  try {
    return codec.decode(bytes);
  } catch {
    return 'undecodable';
  }
};
for await (const line of createInterface(process.stdin)) console.log(JSON.stringify(found(new Uint8Array(Buffer.from(line, 'base64')))));
