import { useEffect } from 'preact/hooks';
import { Dare } from './dare.js';
import { Program } from './program.js';

const TITLE = 'Paxos that you can see, and break';

/** The landing page: a challenge to make the nodes disagree, before any explanation. */
export const Welcome = () => {
  useEffect(() => {
    document.title = TITLE;
  }, []);
  return (
    <div class="welcome">
      <h1>Make these machines disagree.</h1>
      <p>
        They are to agree on one value, though messages get lost and any of them may die. They are real Paxos nodes, and run in this page.
      </p>
      <Dare />
      <h2>Or use it</h2>
      <Program />
      <p>
        Your nodes are far apart? Compare <a href="regions.html">which protocol suits your regions</a>.
      </p>
    </div>
  );
};
