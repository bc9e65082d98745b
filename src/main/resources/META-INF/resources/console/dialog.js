// Asks before something is done that can't be undone.

import { html, render } from './lib.js';

/**
 * @param question what will happen, and to what
 * @param action the word on the button that does it
 * @returns whether the user agrees
 */
export function agrees(question, action) {
  const dialog = document.createElement('dialog');
  dialog.id = 'question';
  document.body.append(dialog);
  return new Promise((done) => {
    dialog.addEventListener('close', () => {
      done(dialog.returnValue === 'yes');
      dialog.remove();
    });
    render(
      html`<form method="dialog">
        <div class="question">${question}</div>
        <div class="row">
          <button class="second" value="no" autofocus>Cancel</button>
          <button class="danger" id="agree" value="yes">${action}</button>
        </div>
      </form>`,
      dialog,
    );
    dialog.showModal();
  });
}
