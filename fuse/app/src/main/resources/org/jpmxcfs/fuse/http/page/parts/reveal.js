/** Scrolls a list so far that one of its entries can be seen, and leaves the page where it is. */
export function reveal(entry, list) {
  const place = entry.getBoundingClientRect();
  const frame = list.getBoundingClientRect();
  if (place.top < frame.top) {
    list.scrollTop += place.top - frame.top;
  } else if (place.bottom > frame.bottom) {
    list.scrollTop += place.bottom - frame.bottom;
  }
}
