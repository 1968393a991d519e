let last = { session: 0, seq: 0, key: '0:0' };

/**
 * Returns the string that identifies a session's batch in maps and sets. The last key is reused, because the leader looks up one batch
 * several times in a row, and a new string must be built and hashed.
 */
export const batchKey = (session: number, seq: number): string => {
  if (last.session !== session || last.seq !== seq) last = { session, seq, key: `${session}:${seq}` };
  return last.key;
};
