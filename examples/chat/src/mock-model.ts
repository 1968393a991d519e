import { setTimeout as sleep } from 'node:timers/promises';
import type { Model } from './conversation.ts';

const WORD_INTERVAL_MS = 100;

const ANSWER = `I am a mock model, and this is my only answer. Each word is committed to a replicated history before you see it, so all pages \
show the same conversation. Kill the node that runs me, and another node starts this answer again. Its pages reconnect, and continue from \
their cursors. For a longer answer, ask me to count to 500.`;

const answerTo = (prompt: string): string => {
  const limit = /count to (\d{1,3})\b/i.exec(prompt)?.[1];
  return limit === undefined ? ANSWER : Array.from({ length: Number(limit) }, (_, i) => i + 1).join(' ');
};

/** Returns a model that streams a fixed answer word by word, or counts to a number below 1,000. */
export const mockModel = (name: string): Model => ({
  name,
  async *stream(prompt, signal) {
    for (const word of answerTo(prompt).split(/(?= )/)) yield await sleep(WORD_INTERVAL_MS, word, { signal });
  },
});
