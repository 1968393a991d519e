import type { HistoryMessage, NodeMessage, NodesMessage } from './news.js';

/** Interval in ms between attempts to find a responding node. `REQUEST_TIMEOUT_MS` is the timeout of each request. */
const RETRY_INTERVAL_MS = 1_000;
const REQUEST_TIMEOUT_MS = 2_000;
/**
 * Time in ms without a message after which the node counts as unresponsive. It sends a keep-alive every second; an open connection proves
 * nothing, since a suspended process keeps it.
 */
const SILENCE_TIMEOUT_MS = 5_000;
/** Timeout in ms for the node's first response when the page is showing stale data. */
const RESUME_TIMEOUT_MS = 1_000;
/**
 * Max number of pages that stream from one node. Browsers open at most six connections per host, each streaming page holds one, and the
 * last must stay free for pages to load at all.
 */
const MAX_PAGES = 5;
/**
 * Time in ms to wait for this node's other pages to report that they are streaming, before this one connects. Later replies still count.
 */
const TAB_DISCOVERY_MS = 100;

/** The callbacks of `follow`. */
export interface Listener {
  readonly begin: (nodes: NodesMessage) => void;
  readonly hear: (news: NodeMessage) => void;
  /** Receives a node's metrics history. Nodes of older versions never send one. */
  readonly hearHour: (news: HistoryMessage) => void;
  /** Called when the node that serves the page stops responding or refuses this page, with the reason if it is known. */
  readonly lost: (why?: string) => void;
  /** Called with the admin address of another node that responds, to continue on that node's page. */
  readonly goTo: (at: string) => void;
}

/**
 * Subscribes to the live feed of the node that serves the page, while the page is visible. If the feed ends, polls that node and the peers
 * that it listed until one responds.
 */
export const follow = ({ begin, hear, hearHour, lost, goTo }: Listener): void => {
  let others: readonly string[] = [];
  let source: EventSource | undefined;
  let silence: ReturnType<typeof setTimeout> | undefined;
  let question = '';
  let pages = 0;
  const siblings = new BroadcastChannel('synod live');
  siblings.onmessage = ({ data }: MessageEvent<{ readonly here?: string; readonly whoIsHere?: string }>) => {
    if (data.whoIsHere !== undefined) {
      if (source !== undefined) siblings.postMessage({ here: data.whoIsHere });
    } else if (data.here === question && ++pages === MAX_PAGES) giveWay();
  };
  const giveWay = (): void => {
    rest();
    lost(TOO_MANY_TABS_REASON);
    later();
  };
  const listen = (timeout = SILENCE_TIMEOUT_MS): void => {
    rest();
    if (document.hidden) return;
    pages = 0;
    question = `${Math.random()}`;
    siblings.postMessage({ whoIsHere: question });
    silence = setTimeout(() => connect(timeout), TAB_DISCOVERY_MS);
  };
  const connect = (timeout: number): void => {
    let isOpen = false;
    source = new EventSource('live');
    const waitFor = (ms: number): void => {
      clearTimeout(silence);
      silence = setTimeout(() => {
        rest();
        lost(isOpen ? SILENT_REASON : TIMEOUT_REASON);
        void lookAround();
      }, ms);
    };
    const heard = (): void => waitFor(SILENCE_TIMEOUT_MS);
    waitFor(timeout);
    source.addEventListener('alive', heard);
    source.addEventListener('nodes', ({ data }) => {
      isOpen = true;
      heard();
      const nodes = JSON.parse(data) as NodesMessage;
      others = Object.values(nodes.others);
      begin(nodes);
    });
    source.addEventListener('node', ({ data }) => {
      heard();
      hear(newsIn(data));
    });
    source.addEventListener('hour', ({ data }) => {
      heard();
      hearHour(JSON.parse(data) as HistoryMessage);
    });
    source.onerror = () => {
      rest();
      lost();
      if (isOpen) void lookAround();
      else void fetchRefusal().then(lost).then(later);
    };
  };
  const rest = (): void => {
    clearTimeout(silence);
    source?.close();
    source = undefined;
    question = '';
  };
  const lookAround = async (): Promise<void> => {
    if (await responds('livez')) return listen();
    for (const at of others) if (await responds(`http://${at}/livez`)) return goTo(at);
    later();
  };
  const later = (): void => void setTimeout(() => void lookAround(), RETRY_INTERVAL_MS);
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) rest();
    // The page still shows the data from when it was hidden, so use the short timeout.
    else listen(RESUME_TIMEOUT_MS);
  });
  listen();
};

const SILENT_REASON = 'the connection is open but silent, so the process is suspended or overloaded';
const TIMEOUT_REASON = 'the request timed out, so the process is suspended or overloaded';
const TOO_MANY_TABS_REASON =
  'this browser already shows it in five other tabs and limits the connections per host; close a tab, or open the page of another node';

/** Fetches the node's reason for refusing the feed, such as too many viewers. */
const fetchRefusal = async (): Promise<string | undefined> => {
  const end = new AbortController();
  const late = setTimeout(() => end.abort(), REQUEST_TIMEOUT_MS);
  try {
    const answer = await fetch('live', { signal: end.signal });
    return answer.ok ? undefined : await answer.text();
  } catch {
    return undefined;
  } finally {
    clearTimeout(late);
    end.abort();
  }
};

/** True if the URL responds. The same-origin policy hides the responses of other nodes, but not whether they respond. */
const responds = (url: string): Promise<boolean> =>
  fetch(url, { mode: 'no-cors', cache: 'no-store', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }).then(
    () => true,
    () => false,
  );

/** Parses and validates a feed message. The serving node forwards its peers' responses without parsing them. */
const newsIn = (data: string): NodeMessage => {
  try {
    const news = JSON.parse(data) as NodeMessage;
    if ('problem' in news || typeof news.status?.lately === 'object') return news;
  } catch {
    // Invalid JSON is reported below.
  }
  const node = /^\{"node":"([^"]*)"/.exec(data)?.[1] ?? '';
  return { node, problem: { code: 'NOT_A_NODE', message: 'the response is not from a Synod node, or is from an older version' } };
};
