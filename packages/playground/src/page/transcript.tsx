import { useEffect, useMemo, useRef } from 'preact/hooks';
import { DETAIL_LINES, simplify } from '../history/text-patterns.js';

interface Props {
  readonly lines: readonly { readonly at: number; readonly text: string }[];
  readonly time: number;
  /** Lines before this time are setup, and are hidden. */
  readonly from: number;
  /** Lines before this time are listed, but cannot be clicked to seek. */
  readonly reaches?: number;
  /** True to show lines after the current time too. Default: true. */
  readonly showsFuture?: boolean;
  /** True to show operational detail too. Default: true. */
  readonly showsAll?: boolean;
  readonly seek: (time: number) => void;
}

/** Number of lines rendered before and after the current one. More would make the page slow. */
const CONTEXT_LINES = 60;

/** Removes the time from a line, and simplifies its wording. */
const simple = (line: string): string => simplify(line.replace(/^[\d.]+ +/, ''));

/** The transcript of a history. Clicking a line seeks to its time. */
export const Transcript = ({ lines: all, time, from: begins, reaches = begins, showsFuture = true, showsAll = true, seek }: Props) => {
  const lines = useMemo(
    () => all.filter(({ at, text }) => at >= begins && (showsAll || !DETAIL_LINES.some((pattern) => pattern.test(text)))),
    [all, all.length, begins, showsAll],
  );
  const present = lines.findLastIndex(({ at }) => at <= time);
  const from = Math.max(0, present - CONTEXT_LINES);
  const here = useRef<HTMLLIElement>(null);
  useEffect(() => {
    const line = here.current;
    const list = line?.parentElement;
    // Scroll only the list, not the page.
    if (line && list) list.scrollTop += line.getBoundingClientRect().top - list.getBoundingClientRect().top - list.clientHeight / 2;
  }, [present]);
  return useMemo(
    () => (
      <ol class="transcript" aria-label="event transcript">
        {lines.slice(from, showsFuture ? present + CONTEXT_LINES : present + 1).map(({ at, text }, i) => (
          <li
            key={from + i}
            ref={from + i === present ? here : null}
            class={from + i === present ? 'present' : from + i > present ? 'future' : ''}
          >
            <button type="button" disabled={at < reaches} onClick={() => seek(at)}>
              {showsAll ? text : simple(text)}
            </button>
          </li>
        ))}
      </ol>
    ),
    [lines, present, reaches, showsFuture, showsAll],
  );
};
