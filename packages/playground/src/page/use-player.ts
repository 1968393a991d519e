import { useEffect, useReducer, useState } from 'preact/hooks';
import type { Bookmark } from './bookmark.js';
import { Player } from './player.js';
import { scriptOf } from './protocols.js';
import { startWorker } from './start-worker.js';
import type { Request } from './worker.js';

/** Creates a player, and a function that terminates its worker. The nodes of each protocol run in a separate worker. */
const playerOf = ({ scene, time }: Bookmark, changed: () => void) => {
  let [protocol, worker]: [string | undefined, Promise<Worker> | undefined] = [undefined, undefined];
  const spawnWorker = async (name: string): Promise<Worker> => {
    const nodes = await startWorker(scriptOf(name));
    nodes.onmessage = ({ data }) => player.handleResponse(data);
    return nodes;
  };
  const end = (): void => void worker?.then((nodes) => nodes.terminate()).catch(() => {});
  const port = {
    postMessage: (request: Request): void => {
      if (request.ask === 'begin' && request.scene.protocol !== protocol) {
        end();
        protocol = request.scene.protocol;
        worker = spawnWorker(protocol);
      }
      worker?.then((nodes) => nodes.postMessage(request)).catch(({ message }: Error) => player.fail(message));
    },
  };
  const player: Player = new Player(port, scene, time, changed);
  return { player, end };
};

/**
 * A hook that creates a player starting at `bookmark`, and terminates its worker when the component unmounts. `changed` re-renders the
 * component.
 */
export const usePlayer = (bookmark: Bookmark): { readonly player: Player; readonly changed: () => void } => {
  const [, rerender] = useReducer((before: number, _: undefined) => before + 1, 0);
  const changed = (): void => rerender(undefined);
  const [{ player, end }] = useState(() => playerOf(bookmark, changed));
  useEffect(() => end, [end]);
  return { player, changed };
};
