import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { loadScript } from '../page/load-script.js';
import type { ViewerProps, ViewerScript } from './viewer-script.js';

const scripts = globalThis as { synodViewer?: ViewerScript };

/** Returns the reader and viewer of recordings, which a lesson does not download. */
export const loadViewer = async (): Promise<ViewerScript> => {
  if (scripts.synodViewer === undefined) await loadScript('viewer');
  return scripts.synodViewer as ViewerScript;
};

/** Shows a recording once the viewer has loaded. Each recording gets a new viewer. */
export const LazyViewer = ({ onError, ...props }: ViewerProps & { readonly onError: (problem: string) => void }) => {
  const element = useRef<HTMLDivElement>(null);
  const [viewer, setViewer] = useState(scripts.synodViewer);
  useEffect(() => void loadViewer().then(setViewer, (error: Error) => onError(error.message)), []);
  useLayoutEffect(() => viewer?.mount(element.current as Element, props), [viewer, props.saved]);
  return <div ref={element} style={{ display: 'contents' }} />;
};
