/** Reads the outputs that an operator would look at during an outage. */
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import type { ReadableStream } from 'node:stream/web';
import { type LiveView, LiveViewBuilder } from '../../../packages/playground/src/live/live-view-builder.js';
import type { Series } from '../monitoring/alert-rules.js';
import type { Deployment } from './deployment.js';

/** Returns the state that the live page derives from a node's feed, once the feed has reported on every node. */
export const livePageOf = async (deployment: Deployment, self: string): Promise<LiveView> => {
  const page = new LiveViewBuilder(deployment.operatorOf(self));
  page.onNodes({ self, others: Object.fromEntries(deployment.ids.map((id) => [id, deployment.operatorOf(id)])) });
  const missing = new Set(deployment.ids);
  const feed = Readable.fromWeb((await deployment.get(self, '/live')).body as ReadableStream);
  try {
    let event = '';
    for await (const line of createInterface(feed)) {
      if (line.startsWith('event: ')) event = line.slice('event: '.length);
      if (event !== 'node' || !line.startsWith('data: ')) continue;
      const message = JSON.parse(line.slice('data: '.length));
      page.onNodeMessage(message);
      missing.delete(message.node);
      if (missing.size === 0) return page.build()!;
    }
    throw new Error(`the feed of ${self} ended`);
  } finally {
    feed.destroy();
  }
};

/** The value of each series, as Prometheus would store it. */
export type Scrape = ReadonlyMap<string, string>;

/** Scrapes all nodes, and keeps Synod's gauges. */
export const scrape = async (deployment: Deployment): Promise<Scrape> => {
  const samples = new Map<string, string>();
  for (const id of deployment.ids) {
    const target = `job="synod",instance="${id}"`;
    const response = deployment.responding.includes(id) ? await deployment.get(id, '/metrics') : undefined;
    samples.set(`up{${target}}`, response?.ok ? '1' : '0');
    const text = (await response?.text()) ?? '';
    for (const [, name, labels, value] of text.matchAll(/^(synod_\w+(?<!_bucket|_sum|_count|_total))(?:\{(.*)\})? (\S+)$/gm))
      samples.set(`${name}{${target}${labels ? `,${labels}` : ''}}`, value!);
  }
  return samples;
};

/** Returns time series in which each scrape is repeated `samples` times, in order. */
export const seriesOf = (scrapes: readonly Scrape[], samples: number): readonly Series[] =>
  [...new Set(scrapes.flatMap((each) => [...each.keys()]))].map((series) => ({
    series,
    values: scrapes.flatMap((each) => Array(samples).fill(each.get(series) ?? 'stale')).join(' '),
  }));
