import { from, type ObservableInput } from 'rxjs';

/** Returns the synchronous outcome of an operation. */
export const outcomeOf = <T>(input: ObservableInput<T>): { value?: T; error?: Error; ended: boolean } => {
  const outcome: { value?: T; error?: Error; ended: boolean } = { ended: false };
  from(input).subscribe({
    next: (value) => {
      outcome.value = value;
    },
    error: (error) => Object.assign(outcome, { error, ended: true }),
    complete: () => {
      outcome.ended = true;
    },
  });
  return outcome;
};
