/** Parts of the simulator that only Synod's own packages use. */

export { epaxosStage } from '../simulation/playground-adapter.js';
