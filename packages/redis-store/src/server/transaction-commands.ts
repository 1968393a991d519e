import { Failure, OK, type Reply } from '../store/reply.js';
import { type LocalCommand, localCommandsOf } from './local-command.js';
import type { Session } from './session.js';

const multi = (_args: readonly string[], { transaction }: Session): Reply => {
  if (transaction.open) return new Failure('ERR MULTI calls can not be nested');
  transaction.begin();
  return OK;
};

const discard = (_args: readonly string[], { transaction }: Session): Reply => {
  if (!transaction.open) return new Failure('ERR DISCARD without MULTI');
  transaction.close();
  return OK;
};

const unwatch = (_args: readonly string[], { transaction }: Session): Reply => {
  transaction.unwatch();
  return OK;
};

const transactions = localCommandsOf('transactions');

export const TRANSACTION_COMMANDS: readonly LocalCommand[] = [
  transactions('MULTI', 1, 'fast', multi, 'starts a transaction'),
  // This handler runs only outside a transaction. Within one, `interpret` sends EXEC to the store.
  transactions('EXEC', 1, '', () => new Failure('ERR EXEC without MULTI'), 'executes the queued commands atomically'),
  transactions('DISCARD', 1, 'fast', discard, 'discards the queued commands'),
  // This handler runs only within a transaction. Outside one, `interpret` sends WATCH to the store.
  transactions('WATCH', -2, 'fast', () => new Failure('ERR WATCH inside MULTI is not allowed'), 'aborts EXEC if a key changes'),
  transactions('UNWATCH', 1, 'fast', unwatch, 'stops watching all keys'),
];
