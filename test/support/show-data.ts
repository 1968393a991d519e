import { afterAll, beforeAll } from 'vitest';

/** Sets `SYNOD_SHOW_DATA` for the tests of this file, so that messages quote commands, states and the messages of errors. */
export const showDataInMessages = (): void => {
  beforeAll(() => {
    process.env.SYNOD_SHOW_DATA = '1';
  });
  afterAll(() => {
    delete process.env.SYNOD_SHOW_DATA;
  });
};
