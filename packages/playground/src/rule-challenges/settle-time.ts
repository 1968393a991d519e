/** Time in ms within which all consequences of a user action have played out, when messages are delivered by hand. */
export const SETTLE_TIME_MS = 35;
