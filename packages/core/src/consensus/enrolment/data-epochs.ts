import { index, list, structure, u32 } from '../../encoding/field-codecs.js';

/**
 * A period in an acceptor's history, used to detect a rolled-back disk. A new epoch starts at each restart, and some time after a promise
 * or vote. Epochs are numbered from 1, and each has a random `nonce` (0 for the first of a generation). Two epochs with the same number but
 * different nonces belong to different copies of the acceptor's data.
 */
export interface DataEpoch {
  readonly epoch: number;
  readonly nonce: number;
}

/** The epochs stored in an acceptor's data: their nonces, oldest first, starting at epoch `first`. Earlier epochs have been dropped. */
export interface DataEpochs {
  readonly first: number;
  readonly nonces: readonly number[];
}

/** The empty epoch list, for an acceptor that has never started or a node without an acceptor. */
export const NO_EPOCHS: DataEpochs = { first: 1, nonces: [] };

const NO_EPOCH: DataEpoch = { epoch: 0, nonce: 0 };

/**
 * Max number of `DataEpoch`s that an acceptor stores. More than one is needed only while some acceptor is unreachable and has not recorded
 * the last one.
 */
const MAX_EPOCHS = 1024;

export const isFull = ({ nonces }: DataEpochs): boolean => nonces.length >= MAX_EPOCHS;

/** Returns the current epoch, or epoch 0 if there is none. */
export const lastEpochOf = ({ first, nonces }: DataEpochs): DataEpoch => {
  const nonce = nonces.at(-1);
  return nonce === undefined ? NO_EPOCH : { epoch: first + nonces.length - 1, nonce };
};

/** Appends a new epoch, evicting the oldest if the list is full. */
export const appendEpoch = ({ first, nonces }: DataEpochs, nonce: number): DataEpochs => {
  const dropped = Math.max(0, nonces.length + 1 - MAX_EPOCHS);
  return { first: first + dropped, nonces: nonces.slice(dropped).concat(nonce) };
};

/** Keeps only the latest epoch. Safe once every acceptor has recorded it, since none will check an earlier one. */
export const trimEpochs = ({ first, nonces }: DataEpochs): DataEpochs => ({
  first: first + Math.max(0, nonces.length - 1),
  nonces: nonces.slice(-1),
});

/**
 * Returns true if an acceptor's data history contains the epoch that a peer recorded for it; false indicates a rolled-back disk. An epoch
 * older than the stored history counts as contained, because it can no longer be checked.
 */
export const includesEpoch = ({ first, nonces }: DataEpochs, { epoch, nonce }: DataEpoch): boolean =>
  epoch < first || nonces[epoch - first] === nonce;

// Codecs for one epoch and for a list of epochs, as used in network messages and storage records.

export const epochField = structure<DataEpoch>({ epoch: index, nonce: u32 });
export const epochsField = structure<DataEpochs>({ first: index, nonces: list(u32, 4) });
