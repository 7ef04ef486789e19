const LISTS = ['.tree', '.timeline'];

const revealed = new Map(); // the chosen entry of each list

/** Scrolls each list so far that a newly chosen entry can be seen, and leaves the page where it is. */
export function revealChosen() {
  for (const selector of LISTS) {
    const list = document.querySelector(selector);
    const entry = list?.querySelector('[aria-selected="true"] > a, a[aria-current]');
    if (entry && entry !== revealed.get(selector)) {
      const place = entry.getBoundingClientRect();
      const frame = list.getBoundingClientRect();
      list.scrollTop += Math.min(0, place.top - frame.top) || Math.max(0, place.bottom - frame.bottom);
    }
    revealed.set(selector, entry);
  }
}
