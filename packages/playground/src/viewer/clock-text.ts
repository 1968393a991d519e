const DAY_MS = 86_400_000;

/** Formats a time in the user's time zone, to the ms. Adds the date if the time is more than half a day before `now`. */
export const clockText = (time: number, now = time): string => {
  const date = new Date(time);
  const clock = `${date.toLocaleTimeString('en-GB')}.${String(date.getMilliseconds()).padStart(3, '0')}`;
  return now - time < DAY_MS / 2 ? clock : `${date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })} ${clock}`;
};
