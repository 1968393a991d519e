import { useEffect } from 'preact/hooks';
import { Dare } from './challenge.js';
import { Program } from './program-editor.js';

const TITLE = 'Interactive Paxos: watch it work, then break it';

/** The landing page: a challenge to make the nodes disagree, before any explanation. */
export const Welcome = () => {
  useEffect(() => {
    document.title = TITLE;
  }, []);
  return (
    <div class="welcome">
      <h1>Make these machines disagree.</h1>
      <p>Three real Paxos nodes are running in your browser. They must agree on one value, even when messages are lost and nodes crash.</p>
      <Dare />
      <h2>Try the API</h2>
      <Program />
      <p>
        Deploying across regions? Find out <a href="regions.html">which protocol suits your regions</a>.
      </p>
    </div>
  );
};
