import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { DETAIL_LINES, simplify } from '../history/text-patterns.js';

interface Props {
  readonly lines: readonly { readonly at: number; readonly text: string }[];
  readonly time: number;
  /** Transcript lines before this time in ms only describe the setup of the cluster, and are hidden. */
  readonly from: number;
  /** The earliest time in ms that playback can seek to. Earlier transcript lines are listed, but cannot be clicked. */
  readonly reaches?: number;
  /** True to show lines after the current time too. Default: true. */
  readonly showsFuture?: boolean;
  /** True to also show the transcript lines about operational detail, such as node discovery and client sessions. Default: true. */
  readonly showsAll?: boolean;
  readonly seek: (time: number) => void;
}

/** Number of lines rendered before and after the current one. More would make the page slow. */
const CONTEXT_LINES = 60;

/** Removes the time from a line, and simplifies its wording. */
const simple = (line: string): string => simplify(line.replace(/^[\d.]+ +/, ''));

/** Identifies each line by its text, so that it keeps the focus when lines are inserted before it. */
const withKeys = (lines: Props['lines']) => {
  const counts = new Map<string, number>();
  return lines.map((line) => {
    const count = counts.get(line.text) ?? 0;
    counts.set(line.text, count + 1);
    return { ...line, key: `${count} ${line.text}` };
  });
};

/** The transcript: a list of a run's events, one line each. Clicking a line moves playback to the time of that event. */
export const Transcript = ({
  lines: all,
  time,
  from: startsAt,
  reaches: seekableFrom = startsAt,
  showsFuture = true,
  showsAll = true,
  seek,
}: Props) => {
  const lines = useMemo(
    () => all.filter(({ at, text }) => at >= startsAt && (showsAll || !DETAIL_LINES.some((pattern) => pattern.test(text)))),
    [all, all.length, startsAt, showsAll],
  );
  // Several lines may have the same time, and the one that the user selected stays the current one.
  const [selected, select] = useState<Props['lines'][number]>();
  const selectedIndex = selected?.at === time ? lines.findIndex(({ at, text }) => at === time && text === selected.text) : -1;
  const present = selectedIndex === -1 ? lines.findLastIndex(({ at }) => at <= time) : selectedIndex;
  const from = Math.max(0, present - CONTEXT_LINES);
  const currentLine = useRef<HTMLLIElement>(null);
  useEffect(() => {
    const line = currentLine.current;
    const list = line?.parentElement;
    // Scroll only the list, not the page.
    if (line && list) list.scrollTop += line.getBoundingClientRect().top - list.getBoundingClientRect().top - list.clientHeight / 2;
  }, [present]);
  return useMemo(
    () => (
      <ol class="transcript" aria-label="event transcript">
        {withKeys(lines.slice(from, showsFuture ? present + CONTEXT_LINES : present + 1)).map(({ at, text, key }, i) => (
          <li
            key={key}
            ref={from + i === present ? currentLine : null}
            class={from + i === present ? 'present' : from + i > present ? 'future' : ''}
          >
            <button
              type="button"
              disabled={at < seekableFrom}
              onClick={() => {
                select({ at, text });
                seek(at);
              }}
            >
              {showsAll ? text : simple(text)}
            </button>
          </li>
        ))}
      </ol>
    ),
    [lines, present, seekableFrom, showsFuture, showsAll],
  );
};
