/** Parts of the simulator that only Synod's own packages use. */

export { fastPaxosStage } from '../simulation/playground-adapter.js';
