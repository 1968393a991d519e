import type { GroupSettings } from '../messages/missing-groups.js';

/** The frame sizes in bytes from which two nodes derive the size limits of their groups. */
export interface FrameSizeMismatch {
  readonly own: number;
  readonly ofPeer: number;
}

/** Returns the frame sizes if they differ, and so do the settings of a group. Different sizes alone are harmless if all limits fit both. */
export const frameSizeMismatch = (
  peer: GroupSettings | undefined,
  own: number,
  fingerprintOf: (group: string) => number | undefined,
): FrameSizeMismatch | undefined =>
  peer !== undefined && peer.frameBytes !== own && peer.groups.some(({ group, fingerprint }) => fingerprintOf(group) !== fingerprint)
    ? { own, ofPeer: peer.frameBytes }
    : undefined;

/** Describes the peer's side of a mismatch and the remedy, as a sentence without its subject. */
export const frameSizeText = ({ own, ofPeer }: FrameSizeMismatch): string =>
  `derives the size limits of groups from another frame size. Unless its transport has changed, give this node's transport maxFrameBytes: ${ofPeer} instead of ${own}`;
