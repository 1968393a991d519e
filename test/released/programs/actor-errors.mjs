import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { print, printOutcome } from './support/index.mjs';

const PROPERTIES = {
  'status and code': { status: 429, code: 'RATE_LIMITED' },
  'Retry-After header': { headers: { 'Retry-After': '30' } },
  'response body': { response: { message: ['name is required'] } },
  'CSV columns': { details: { line: 1, headers: ['sku', 'price'] } },
  'list of issues': { issues: [{ path: ['name'], minimum: 2 }] },
};

class Upload extends DurableActor {
  state = { text: '' };

  refuse(properties) {
    throw Object.assign(new RangeError('refused'), properties);
  }
  throwText() {
    throw 'refused';
  }
  grow() {
    this.state.text = 'x'.repeat(2_000_000);
  }
}

const { actors } = await testActors(durableActors({ actors: { Upload } }));
const upload = actors.Upload('u');
const errorWith = (properties) => upload.refuse(properties).catch((error) => error);
for (const [label, properties] of Object.entries(PROPERTIES)) {
  const error = await errorWith(properties);
  print(
    label,
    Object.keys(properties).map((key) => error[key]),
  );
}
const headers = { Authorization: 'secret', Cookie: 'secret' };
print(
  'credentials reach the caller',
  JSON.stringify({ ...(await errorWith({ headers, config: { headers }, response: { headers } })) }).includes('secret'),
);
const { name, message } = await errorWith({});
print('name and message', [name, message]);
await printOutcome('thrown text', () => upload.throwText());
await printOutcome('oversized state', () => upload.grow());
await printOutcome('unknown option', () => durableActors({ actors: { Upload }, turnTimout: 5 }));
