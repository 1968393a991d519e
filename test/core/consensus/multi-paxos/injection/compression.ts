import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { type Address, ByteReader, ByteWriter, type Effect, fields } from '@synod/core/consensus';
import { acceptorWire, isKind, Kind, plugin, type RoleActor, type RoleContext, runsPlugin } from '@synod/core/multi-paxos';
import { map } from 'rxjs';

interface Zipped {
  readonly kind: 'zipped';
  readonly bytes: Uint8Array;
}

const zipping: RoleActor = (mailbox$, context, builtIn) =>
  builtIn(mailbox$, context).pipe(
    map((effect): Effect | Effect<Zipped> => {
      if (effect.effect !== 'send' || !isKind(effect.message, Kind.accept)) return effect;
      if (effect.to.node === context.self.node || !runsPlugin(context, effect.to.node)) return effect;
      const writer = new ByteWriter(acceptorWire.accept.size(effect.message));
      acceptorWire.accept.write(effect.message, writer);
      context.meter?.count('zipped');
      return { ...effect, message: { kind: 'zipped', bytes: deflateRawSync(writer.bytes) } };
    }),
  );

class Unzipping {
  zipped({ bytes }: Zipped, from: Address, { delegate }: RoleContext): void {
    delegate(acceptorWire.accept.read(new ByteReader(inflateRawSync(bytes))), from);
  }
}

export const compression = plugin({
  name: 'compression/1',
  messages: { acceptor: { zipped: fields.message<Zipped>('zipped', { bytes: fields.blob }) } },
  roles: { leader: zipping, acceptor: Unzipping },
});
