// Labelled form controls. The name of each is also its id.

import { html, nothing } from '../lib.js';

/** @param options `value`, `type`, `required`, `placeholder`, `pattern`, `min`, `max`, and a `hint` below the control */
export const input = (label, name, options = {}) =>
  html`<label
    >${label}
    <input
      id=${name}
      name=${name}
      type=${options.type ?? 'text'}
      value=${options.value ?? ''}
      placeholder=${options.placeholder ?? nothing}
      pattern=${options.pattern ?? nothing}
      min=${options.min ?? nothing}
      max=${options.max ?? nothing}
      ?required=${options.required}
      autocapitalize="off"
      autocomplete="off"
      spellcheck="false"
    />${options.hint ? html`<small>${options.hint}</small>` : nothing}</label
  >`;

/** @param choices texts by their values, or pairs of both */
export const select = (label, name, choices, chosen, changed) =>
  html`<label
    >${label}
    <select id=${name} name=${name} @change=${changed ? (event) => changed(event.target.value) : nothing}>
      ${(Array.isArray(choices) ? choices : Object.entries(choices)).map(
        ([value, text]) => html`<option value=${value} ?selected=${value === chosen}>${text}</option>`,
      )}
    </select></label
  >`;

export const checkbox = (label, name, isChecked = false, isDisabled = false) =>
  html`<label class="check"
    ><input id=${name} name=${name} type="checkbox" ?checked=${isChecked} ?disabled=${isDisabled} />${label}</label
  >`;

export const valuesOf = (form) => Object.fromEntries(new FormData(form));

/** A form whose values go into the page's address. */
export function search(page, id, controls, action = 'Search') {
  const submit = (event) => {
    event.preventDefault();
    page.go({ ...valuesOf(event.target), cursor: '', page: '', after: '' });
  };
  return html`<form class="row search" id=${id} @submit=${submit}>${controls}<button>${action}</button></form>`;
}

/** A control of a `search`, filled from the address. */
export const filter = (page, label, name, options) => input(label, name, { value: page.query.get(name), ...options });

export const order = (page) =>
  select('Order', 'reverse', { '': 'Ascending', true: 'Descending (newest first)' }, page.query.get('reverse') ?? '');
