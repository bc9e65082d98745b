// What the pages of the data browser share: the breadcrumb, badges, tabs and notices.

import { Refusal } from '../api.js';
import { printable } from '../format.js';
import { html, nothing } from '../lib.js';

/** @param query the parts of the address; undefined ones are left out */
export const address = (query) =>
  `#/data?${new URLSearchParams(Object.entries(query).filter(([, value]) => value !== undefined))}`;

export const badge = (text, kind = '', about = nothing) =>
  html`<span class="badge ${kind}" title=${about}>${text}</span>`;

/** @param steps pairs of a name and its address. The last one is the current page, and needs no address */
export const heading = (steps, badges = nothing) =>
  html`<div class="heading">
    <h1>
      ${[['Data', '#/data'], ...steps].map(([name, link], index) =>
        index === steps.length
          ? html`<span class="exact">${printable(name)}</span>`
          : html`<a class="exact" href=${link}>${name}</a> <span class="quiet">/</span> `,
      )}
    </h1>
    <span class="badges" id="badges">${badges}</span>
  </div>`;

/**
 * Shows the tab that the address names, or else the first one.
 *
 * @param query the part of the address that all tabs share
 * @param tabs functions by their titles. Each gets a page that draws below the tabs, and `subject`
 */
export function showTab(page, head, query, tabs, subject) {
  const titles = Object.keys(tabs);
  const current = titles.find((title) => title.toLowerCase() === page.query.get('tab')) ?? titles[0];
  const link = (title) =>
    html`<a
      id="tab-${title.toLowerCase()}"
      href=${address({ ...query, tab: title.toLowerCase() })}
      aria-current=${title === current ? 'page' : nothing}
      >${title}</a
    >`;
  const show = (content) =>
    page.show(
      html`${head}
        <nav class="tabs" aria-label="Tabs">${titles.map(link)}</nav>
        ${content}`,
    );
  return tabs[current]({ ...page, show }, subject);
}

export const empty = (text) => html`<p class="empty">${text}</p>`;

/**
 * Turns a refusal into a result with a `refusal` to show, so that the form that led to it stays on the page. Failures
 * that the whole page handles, such as an invalid access key, pass through.
 */
export function asResult(error) {
  const isRefusal = error instanceof Refusal && error.status !== 401 && error.status < 500;
  // A RangeError is about the user's input.
  if (!isRefusal && !(error instanceof RangeError)) throw error;
  return {
    status: error.status,
    refusal: html`<p class="empty bad" id="refused" role="alert">${error.message}<small>${error.hint}</small></p>`,
  };
}
