// Shows the findings of `gramme doctor`. The node applies the rules, so the console and the command always agree.

import { printable } from './format.js';
import { html, nothing } from './lib.js';

const STYLES = { critical: 'bad', warning: 'warn', info: 'info' };

/** A member that seems down may only be cut off, so the link has its condition. */
const changeRing = ([node]) =>
  html`If it won't return, <a href="#/change?node=${encodeURIComponent(node)}">change the ring</a>.`;

/** By rule, the view that helps with a finding. */
const LINKS = {
  'member-down': changeRing,
  'member-evicted': changeRing,
  'ring-change': () => html`<a href="#/change">View ring changes</a>`,
  'ring-change-blocked': () => html`<a href="#/change">View the progress</a>`,
  'slow-requests': () => html`<a href="#/top">View the slow requests</a>`,
  'hot-key': () => html`<a href="#/top">View the hottest keys</a>`,
  'many-siblings': () => html`<a href="#/top">View the keys with siblings</a>`,
};

export const adviceFor = (findings) =>
  findings?.length
    ? html`<ul>
        ${findings.map(item)}
      </ul>`
    : nothing;

function item({ rule, level, nodes, title, explanation }) {
  return html`<li class=${STYLES[level]}>
    <strong>${printable(title)}.</strong> ${withCommands(explanation.observed)}
    ${LINKS[rule]?.(nodes) ?? nothing} ${causesAndRemedy(explanation)}
  </li>`;
}

function causesAndRemedy({ cause, possibleCauses, check, remedy }) {
  const parts = [
    ['Cause', cause ? [cause] : []],
    ['Possible causes', possibleCauses],
    ['To tell', check ? [check] : []],
    ['What to do', remedy ? [remedy] : []],
  ].filter(([, texts]) => texts.length);
  if (!parts.length) return nothing;
  return html`<dl class="explanation">
    ${parts.map(
      ([label, texts]) =>
        html`<dt>${label}</dt>
          ${texts.map((text) => html`<dd>${withCommands(text)}</dd>`)}`,
    )}
  </dl>`;
}

export const withCommands = (text) => text.split('`').map((part, index) => (index % 2 ? html`<code>${part}</code>` : part));
