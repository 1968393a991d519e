/** Exports that only Synod's own packages use. */

export { changeDone, type MemberChange, mayLose, noMembers } from '../membership-change-text.js';
export { eventText } from '../text/event-text.js';
export { votersOf } from '../voters-after-change.js';
