// Links between the pages of a listing.

import { html, nothing } from '../lib.js';

/** @param next what the next page's address differs in; nothing if this is the last one */
export const pages = (page, next, previous) =>
  html`<p class="row pages">
    ${
      ['after', 'cursor', 'page'].some((name) => page.query.has(name))
        ? html`<a id="first-page" href=${page.link({ after: '', cursor: '', page: '' })}>First page</a>`
        : nothing
    }
    ${previous ? html`<a id="previous-page" href=${page.link(previous)}>Previous page</a>` : nothing}
    ${next ? html`<a id="next-page" href=${page.link(next)}>Next page</a>` : nothing}
  </p>`;
