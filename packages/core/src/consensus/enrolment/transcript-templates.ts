import type { Phrase } from '../../tracing/message-templates.js';
import { type DataEpoch, type DataEpochs, lastEpochOf } from './data-epochs.js';

const inEpoch = ({ epoch }: DataEpoch): string => (epoch === 0 ? '' : ` in epoch ${epoch}`);

export const enrolmentPhrases: Readonly<Record<string, Phrase>> = {
  enrol: ({ epochs }) => `record my data directory${inEpoch(lastEpochOf(epochs as DataEpochs))}`,
  enrolled: ({ recorded }) => `data directory recorded${inEpoch(recorded as DataEpoch)}`,
};
