/** A modal dialog that shows what a request would do before it is sent. */
import { render } from '../lib/lit-html.js';

/** Shows the template that `page` makes; `page` gets the function that closes the dialog. */
export function propose(page) {
  const dialog = document.createElement('dialog');
  dialog.className = 'proposal';
  dialog.setAttribute('aria-labelledby', 'proposal');
  const close = () => dialog.close(); // also for Back, which leads away from what it is about
  addEventListener('hashchange', close);
  dialog.addEventListener('close', () => {
    removeEventListener('hashchange', close);
    dialog.remove();
  });
  document.body.append(dialog);
  render(page(close), dialog);
  dialog.showModal();
}
