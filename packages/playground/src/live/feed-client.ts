import { DelayDetector } from './delay-detector.js';
import type { HistoryMessage, NodeMessage, NodesMessage } from './feed-messages.js';
import { feedUrl } from './read-token.js';

/** Interval in ms between attempts to find a responding node. */
export const RETRY_INTERVAL_MS = 1_000;
/** Time in ms for which another node must keep responding before the page moves to it. */
const FALLBACK_RECHECK_MS = 2_000;
/** Timeout in ms of each request that checks whether a node responds, or asks why it refused the feed. */
const REQUEST_TIMEOUT_MS = 2_000;
/**
 * Time in ms without a message after which the node counts as unresponsive. It sends a keep-alive every second; an open connection proves
 * nothing, since a suspended process keeps it.
 */
const SILENCE_TIMEOUT_MS = 5_000;
/**
 * Max number of pages that stream from one node. Browsers open at most six connections per host, each streaming page holds one, and the
 * last must stay free for pages to load at all.
 */
const MAX_PAGES = 5;
/**
 * Time in ms to wait for this node's other pages to report that they are streaming, before this one connects. Later replies still count.
 */
const TAB_DISCOVERY_MS = 100;
/** The same for a page that has found too many others. Late replies would otherwise make it alternate between live and refused. */
const CROWDED_TAB_DISCOVERY_MS = 5_000;

/** The callbacks through which `follow` delivers a node's live status feed to the dashboard, and reports the loss of that feed. */
export interface Listener {
  readonly onNodes: (nodes: NodesMessage) => void;
  /** `receivedAt` is when the message was found to be current, in ms since the epoch. The page may have been paused since. */
  readonly onNodeMessage: (message: NodeMessage, receivedAt: number) => void;
  /** Receives a node's metrics history. */
  readonly onHistory: (message: HistoryMessage) => void;
  /** Called when the node that serves the page stops responding or refuses this page, with the reason if it is known. */
  readonly onLost: (why?: string) => void;
  /** Called when the node asks for a token, or rejects the page's. */
  readonly onTokenNeeded: () => void;
  /** Returns the admin addresses of the other nodes on whose page this one may continue. */
  readonly fallbacks: () => readonly string[];
  /** Called with the admin address of another node that responds, to continue on that node's page. */
  readonly goTo: (at: string) => void;
}

/**
 * Subscribes to the live feed of the node that serves the page, also while the tab is hidden, since its title shows the cluster's health.
 * If the feed ends, polls that node and the fallbacks until one responds.
 */
export const follow = ({ onNodes, onNodeMessage, onHistory, onLost, onTokenNeeded, fallbacks, goTo }: Listener): void => {
  let source: EventSource | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let discoveryId = '';
  let pages = 0;
  const siblings = new BroadcastChannel('synod live');
  siblings.onmessage = ({ data }: MessageEvent<{ readonly here?: string; readonly whoIsHere?: string }>) => {
    if (data.whoIsHere !== undefined) {
      if (source !== undefined) siblings.postMessage({ here: data.whoIsHere });
    } else if (data.here === discoveryId && ++pages === MAX_PAGES) retryAfterLoss(TOO_MANY_TABS_REASON);
  };
  const retryAfterLoss = (reason: string): void => {
    disconnect();
    onLost(reason);
    retryLater();
  };
  const listen = (): void => {
    disconnect();
    const wasCrowded = pages >= MAX_PAGES;
    pages = 0;
    discoveryId = `${Math.random()}`;
    siblings.postMessage({ whoIsHere: discoveryId });
    // After the long wait, count again: another page may have taken the free place meanwhile.
    timer = wasCrowded ? setTimeout(listen, CROWDED_TAB_DISCOVERY_MS) : setTimeout(connect, TAB_DISCOVERY_MS);
  };
  const connect = (): void => {
    let isOpen = false;
    source = new EventSource(feedUrl());
    const delays = new DelayDetector();
    const reconnect = (reason: string): void => {
      disconnect();
      onLost(reason);
      void findRespondingNode();
    };
    const resetSilenceTimer = (): void => {
      clearTimeout(timer);
      timer = setTimeout(() => reconnect(isOpen ? SILENT_REASON : TIMEOUT_REASON), SILENCE_TIMEOUT_MS);
    };
    resetSilenceTimer();
    source.addEventListener('alive', resetSilenceTimer);
    source.addEventListener('nodes', ({ data }) => {
      isOpen = true;
      resetSilenceTimer();
      onNodes(JSON.parse(data) as NodesMessage);
    });
    source.addEventListener('node', ({ data }) => {
      resetSilenceTimer();
      const [message, now] = [parseNodeMessage(data), Date.now()];
      if (delays.isDelayed(message, now)) reconnect(DELAYED_REASON);
      else onNodeMessage(message, now);
    });
    source.addEventListener('hour', ({ data }) => {
      resetSilenceTimer();
      onHistory(JSON.parse(data) as HistoryMessage);
    });
    source.onerror = () => {
      disconnect();
      onLost();
      if (isOpen) void findRespondingNode();
      else
        void fetchRefusal().then((refusal) => {
          if (refusal?.status === 401) return onTokenNeeded();
          onLost(refusal?.reason);
          retryLater();
        });
    };
  };
  const disconnect = (): void => {
    clearTimeout(timer);
    source?.close();
    source = undefined;
    discoveryId = '';
  };
  const findRespondingNode = async (): Promise<void> => {
    if (await responds('livez')) return listen();
    for (const at of fallbacks()) if (await keepsResponding(at)) return goTo(at);
    retryLater();
  };
  const retryLater = (): void => void setTimeout(() => void findRespondingNode(), RETRY_INTERVAL_MS);
  // A browser may freeze a hidden tab, whose title would then keep its last state.
  document.addEventListener('freeze', () => source && retryAfterLoss('the browser has suspended this tab'));
  listen();
};

const SILENT_REASON = 'the connection is open but silent, so the process is suspended or overloaded, or its machine is unreachable';
const TIMEOUT_REASON = 'the request timed out, so the process is suspended or overloaded, or its machine is unreachable';
const DELAYED_REASON = 'its updates arrived too late to show the present, so this page was paused or the network is slow';
const TOO_MANY_TABS_REASON =
  'this browser already shows it in five other tabs and limits the connections per host; close a tab, or open the page of another node';

/** Fetches the node's reason for refusing the feed, such as too many viewers. */
const fetchRefusal = async (): Promise<{ readonly status: number; readonly reason: string } | undefined> => {
  const abort = new AbortController();
  const timeoutTimer = setTimeout(() => abort.abort(), REQUEST_TIMEOUT_MS);
  try {
    const answer = await fetch(feedUrl(), { signal: abort.signal });
    if (answer.ok) return undefined;
    return { status: answer.status, reason: answer.status === 403 ? (await answer.json()).error.message : await answer.text() };
  } catch {
    return undefined;
  } finally {
    clearTimeout(timeoutTimer);
    abort.abort();
  }
};

/** True if the URL responds. The same-origin policy hides the responses of other nodes, but not whether they respond. */
const responds = (url: string): Promise<boolean> =>
  fetch(url, { mode: 'no-cors', cache: 'no-store', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }).then(
    () => true,
    () => false,
  );

/** True if this browser reaches the node with the admin address `at`. */
export const nodeResponds = (at: string): Promise<boolean> => responds(`http://${at}/livez`);

/** True if the node also responds a while later. If all nodes are stopping, a move to one of them would end on the browser's error page. */
const keepsResponding = async (at: string): Promise<boolean> => {
  if (!(await nodeResponds(at))) return false;
  await new Promise((resolve) => setTimeout(resolve, FALLBACK_RECHECK_MS));
  return nodeResponds(at);
};

/** Parses and validates a feed message. The serving node forwards its peers' responses without parsing them. */
const parseNodeMessage = (data: string): NodeMessage => {
  try {
    const message = JSON.parse(data) as NodeMessage;
    if ('problem' in message || typeof message.status?.lately === 'object') return message;
  } catch {
    // Ignore the parse error: invalid JSON falls through to the `NOT_A_NODE` problem that is returned below.
  }
  const [, node = '', answered] = /^\{"node":"(.*?)","asked":\d+,"answered":(\d+)/.exec(data) ?? [];
  return {
    node,
    answered: Number(answered),
    problem: { code: 'NOT_A_NODE', message: 'the response is not from a Synod node, or is from an older version' },
  };
};
