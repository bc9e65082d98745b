// Runs a PartiQL statement. It stays out of the address, so that neither a link nor a reload can repeat a write.

import { html, nothing } from '../lib.js';
import { asResult, empty } from '../parts/frame.js';
import { oneLine } from '../parts/preview.js';
import { plain } from './attributes.js';
import { call } from './dynamodb.js';

const PAGE = 50;
const MAX_COLUMNS = 12;

export function showStatements(page, table) {
  const execute = async (Statement, NextToken) => {
    const found = await call('ExecuteStatement', { Statement, NextToken, Limit: PAGE }).catch(asResult);
    const next = page.run(() => execute(Statement, found.NextToken));
    draw(Statement, found.refusal ?? results(found, next));
  };
  const submit = page.run((event) => execute(event.target.elements.statement.value));
  const draw = (text, result) =>
    page.show(
      html`<section class="panel">
        <form @submit=${submit}>
          <label>Statement <textarea id="statement" name="statement" spellcheck="false" required .value=${text}></textarea></label>
          <div class="row"><button id="execute">Run</button></div>
        </form>
        ${result}
      </section>`,
    );
  draw(`SELECT * FROM "${table.TableName}"`, nothing);
}

function results({ Items, NextToken }, next) {
  const names = [...new Set(Items.flatMap(Object.keys))];
  const columns = names.slice(0, MAX_COLUMNS);
  const cell = (item, name) =>
    html`<td class="preview">${Object.hasOwn(item, name) ? oneLine(plain(item[name]), true) : nothing}</td>`;
  return html`<div class="wide">
      <table class="grid" id="items">
        <thead>
          <tr>
            ${columns.map((name) => html`<th>${name}</th>`)}
          </tr>
        </thead>
        <tbody>
          ${Items.map(
            (item) =>
              html`<tr>
                ${columns.map((name) => cell(item, name))}
              </tr>`,
          )}
        </tbody>
      </table>
    </div>
    ${names.length > MAX_COLUMNS ? html`<p class="quiet">Name attributes in SELECT to see the other columns.</p>` : nothing}
    ${Items.length ? nothing : empty(NextToken ? 'No matching items on this page.' : 'Done. No items were returned.')}
    ${NextToken ? html`<button class="second" id="next" @click=${next}>Next page</button>` : nothing}`;
}
