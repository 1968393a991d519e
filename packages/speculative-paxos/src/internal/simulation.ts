/** Parts of the simulator that only Synod's own packages use. */

export { speculativePaxosStage } from '../simulation/playground-adapter.js';
