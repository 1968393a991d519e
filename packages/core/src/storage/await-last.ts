import { from, lastValueFrom, type ObservableInput } from 'rxjs';

/** Awaits a call to a `Disk` or a `Storage`, and returns its last value. A call that only completes resolves to `undefined`. */
export const awaitLast = <T>(call: ObservableInput<T>): Promise<T> => lastValueFrom(from(call), { defaultValue: undefined as T });
