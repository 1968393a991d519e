/** Advice for a node whose data is unusable. A replacement needs a majority, and an emptied single node would found an empty cluster. */
export const REPLACEMENT_ADVICE =
  'If that is not possible, and the other nodes are a working majority, move the data aside, start with an empty store, and replace the node. Without that majority, see docs/backup.md';
