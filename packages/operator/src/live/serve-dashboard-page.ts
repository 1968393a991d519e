import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { text } from '../http/http-helpers.js';

/**
 * The URL of the live dashboard's HTML file, built by `npm run build`. The relative path is valid from both the sources and the compiled
 * output.
 */
const PAGE = new URL('../../page/live.html', import.meta.url);

/** `GET /`: serves the page that displays the `GET /live` stream. */
export const page = async (response: ServerResponse): Promise<void> => {
  let html: string;
  try {
    html = await readFile(PAGE, 'utf8');
  } catch {
    return text(response, 404, `the page is missing: ${PAGE.pathname} ships with @synod/operator; copy it next to a bundled program`);
  }
  const [, script = ''] = /<script[^>]*>(.*?)<\/script>/s.exec(html) ?? [];
  const hash = createHash('sha256').update(script).digest('base64');
  response
    .writeHead(200, {
      'content-type': 'text/html; charset=utf-8',
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
      // The page may run only its own script. It contacts other nodes only to check whether they are up.
      'content-security-policy': `default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'; connect-src 'self' http:; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
    })
    .end(html);
};
