import { map } from 'rxjs';
import { quorums } from '../../consensus/quorums/quorum-module.js';
import { register } from '../../consensus/register/protocol.js';
import { decodeState } from '../../consensus/register/state.js';
import { registerPhrases } from '../../consensus/register/transcript-templates.js';
import { msgpack } from '../../replication/codec.js';
import { group } from '../../wiring/group.js';
import { registerInvariants } from '../invariants/register/index.js';
import type { ProtocolAdapter } from './protocol-adapter.js';

const texts = msgpack<string>();
/** The key to which playground users write. */
const KEY = 'value';

const textIn = (state: Uint8Array): string => {
  const { value } = decodeState(state);
  return value === undefined ? 'nothing' : texts.decode(value);
};

export const registerStage: ProtocolAdapter = {
  name: 'register',
  title: 'A register',
  place: 4,
  phrasebook: registerPhrases,
  cell: 'key',
  idle: '',
  cellsIn: (event) => {
    const { key, state } = event as { readonly key?: string; readonly state?: Uint8Array };
    return key === undefined || state === undefined ? [] : [{ at: key, text: textIn(state) }];
  },
  invariants: (topology, rule) => registerInvariants({ topology, ...(rule && { quorums: rule }) }),
  stage: (rule) => {
    const registers = group('registers', register<string>(), ...(rule === undefined ? [] : [quorums(rule)]));
    return {
      group: registers,
      propose: (node, text) =>
        node
          .of(registers)
          .change$(KEY, () => text)
          .pipe(map(() => `${text} is written`)),
    };
  },
};
