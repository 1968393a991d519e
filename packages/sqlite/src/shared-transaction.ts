import { bareOf } from './parameters.js';

/** Calls share a transaction, and are answered before it is committed. So none may end it, or make its commit fail. */
const HARMS = [
  [
    /\b(or|on\s+conflict)\s+rollback\b|\braise\s*\(\s*rollback\b/i,
    'has ROLLBACK, which would take back other calls, too. Write ABORT instead: then the call throws, and nothing of it stays',
  ],
  [
    /(?<!\bnot\s+)\bdeferrable\s+initially\s+deferred\b/i,
    'has a foreign key that is INITIALLY DEFERRED, and would be checked only after callers have their answers. Leave these words out, and write rows before those that refer to them',
  ],
] as const;

/** What this SQL would do to other calls, and what to write instead: a sentence without its subject. */
export const harmIn = (sql: string): string | undefined => {
  const bare = bareOf(sql);
  return HARMS.find(([pattern]) => pattern.test(bare))?.[1];
};
