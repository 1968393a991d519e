import { fill } from './filling.js';
import { CLIENTS, rateOf, type WritingOptions, withWrittenStore } from './written-store.js';

/** Measures the effect on clients while a node that has lost its disk is replaced. */
export const measureReplacing = (keys: number, options: WritingOptions): Promise<string> =>
  withWrittenStore(options, async ({ store, leader, other, port, write, writeDuring }) => {
    const { seconds, warmup, bytes } = options;
    await fill(port, keys, bytes);
    await write(warmup);
    const before = await write(seconds);
    await store.wipe(other);
    const two = await write(seconds);
    const { took, writes, longestMs } = await writeDuring(async () => {
      await store.start(other);
      await store.replace(other, leader);
    });
    const after = await write(seconds);
    return (
      `${keys} keys, ${CLIENTS} clients: ${rateOf(...writes)} writes a second while a node is replaced, the longest of them ${longestMs.toFixed(0)} ms; ` +
      `${rateOf(before)} before its disk was lost, ${rateOf(two)} by the two others, ${rateOf(after)} afterwards; replaced after ${took.toFixed(1)} s`
    );
  });
