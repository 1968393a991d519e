import { useEffect, useState } from 'preact/hooks';
import { nodeResponds, RETRY_INTERVAL_MS } from './feed-client.js';
import type { Sighting } from './live-view-builder.js';
import { pageUrlAt } from './read-token.js';
import { timeText } from './time-text.js';

/** A hook that keeps checking whether this browser reaches a node. Returns undefined until the first check has ended. */
const useResponds = (at: string): boolean | undefined => {
  const [responds, setResponds] = useState<boolean>();
  useEffect(() => {
    let isActive = true;
    const check = async (): Promise<void> => {
      if (!isActive) return;
      setResponds(await nodeResponds(at));
      setTimeout(check, RETRY_INTERVAL_MS);
    };
    void check();
    return () => {
      isActive = false;
    };
  }, [at]);
  return responds;
};

/** Names a node on whose page the user may continue. It links to that page only while this browser reaches it. */
export const SightedNode = ({ node, at, time }: Sighting) => {
  const responds = useResponds(at);
  if (responds)
    return (
      <li>
        <a href={pageUrlAt(at)}>Node {node}</a> responds to this browser.
      </li>
    );
  return (
    <li>
      Node {node} last sent a status at {timeText(time)}.{responds === false && ' This browser cannot reach it.'}
    </li>
  );
};
