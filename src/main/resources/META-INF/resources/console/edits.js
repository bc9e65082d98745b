// Tells whether the user has typed something into the current view, which the page must then not discard by itself.

let hasInput = false;

export const isEdited = () => hasInput;

export function resetEdits() {
  hasInput = false;
}

document.getElementById('main').addEventListener('input', () => {
  hasInput = true;
});
