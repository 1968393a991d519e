import type { Word } from './child.ts';

/** The startup settings of this process. */
export const settingsOf = <Settings>(): Settings => JSON.parse(process.argv[2] ?? 'null') as Settings;

/** Sends a message to the parent process. */
export const tell = <Told extends Word>(word: Told): void => {
  if (process.connected) process.send?.(word, undefined, undefined, () => {});
};
