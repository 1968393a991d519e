import type { LogRecord, Recovered, Storage, StorageIdentity } from '@synod/core/storage';
import { from, lastValueFrom, type ObservableInput } from 'rxjs';

export const IDENTITY: StorageIdentity = { cluster: 'shop', node: 'a', newGeneration: 'first' };
export const ACCEPTOR = 'counters/acceptor';

export const done = <T>(input: ObservableInput<T>): Promise<T> => lastValueFrom(from(input), { defaultValue: undefined as T });

export const record = (content: string, role = ACCEPTOR): LogRecord => ({ role, bytes: Buffer.from(content) });

export const append = (storage: Storage, ...contents: string[]): Promise<unknown> =>
  done(storage.append(contents.map((content) => record(content))));

export const pieces = (...texts: string[]): Uint8Array[] => texts.map((text) => Buffer.from(text));

/** Returns the recovered records of a role as strings. */
export const contents = (recovered: Recovered, role = ACCEPTOR): string[] =>
  [...(recovered.roles.get(role)?.records ?? [])].map((bytes) => Buffer.from(bytes).toString());

export const checkpointOf = (recovered: Recovered, role = ACCEPTOR): string[] | undefined => {
  const found = recovered.roles.get(role)?.checkpoint;
  return found && [...found].map((bytes) => Buffer.from(bytes).toString());
};
