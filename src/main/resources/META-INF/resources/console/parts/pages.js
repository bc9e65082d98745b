// Links between the pages of a listing.

import { html, nothing } from '../lib.js';

/** By a page's address, that of the page before it. A cursor leads only forwards. */
const earlier = new Map();

/** @param next what the next page's address differs in; nothing if this is the last one */
export function pages(page, next, previous) {
  const here = page.link({});
  if (next) earlier.set(page.link(next), here);
  const back = previous ? page.link(previous) : earlier.get(here);
  return html`<p class="row pages">
    ${
      ['after', 'cursor', 'page'].some((name) => page.query.has(name))
        ? html`<a id="first-page" href=${page.link({ after: '', cursor: '', page: '' })}>First page</a>`
        : nothing
    }
    ${back ? html`<a id="previous-page" href=${back}>Previous page</a>` : nothing}
    ${next ? html`<a id="next-page" href=${page.link(next)}>Next page</a>` : nothing}
  </p>`;
}
