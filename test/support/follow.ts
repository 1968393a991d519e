import type { Observable } from 'rxjs';

/** The observed state of an observable: its last value, its error, and whether it has completed. */
export interface Followed<T> {
  value?: T;
  error?: unknown;
  completed: boolean;
}

/** Subscribes to `source$`, and returns a record that is updated as it emits. */
export const follow = <T>(source$: Observable<T>): Followed<T> => {
  const followed: Followed<T> = { completed: false };
  source$.subscribe({
    next: (value) => {
      followed.value = value;
    },
    error: (error) => {
      followed.error = error;
    },
    complete: () => {
      followed.completed = true;
    },
  });
  return followed;
};
