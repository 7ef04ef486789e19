/** Fields that show a value of the URL, and write each keystroke back to it. */
import { html } from '../lib/lit-html.js';
import { live } from '../lib/directives/live.js';

const MINUTE_MILLIS = 60_000;

/** A field for text. */
export function textField(name, value, hint, take) {
  return html`<input type="search" name=${name} placeholder=${hint} .value=${live(value ?? '')} @input=${event => take(event.target.value)}>`;
}

/**
 * A field for a minute on the browser's clock. Another moment, such as the number of a change, is shown as text.
 *
 * @param edge whether the minute stands for its `start` or its `end`
 */
export function timeField(name, value, edge, take) {
  if (value && !/^\d{4}-.+Z$/.test(value)) {
    return textField(name, value, '', take);
  }
  const pick = ({ target }) => {
    const millis = new Date(target.value).getTime() + (edge === 'end' ? MINUTE_MILLIS - 1 : 0);
    take(Number.isNaN(millis) ? '' : new Date(millis).toISOString());
  };
  return html`<input type="datetime-local" name=${name} max="9999-12-30T23:59" .value=${live(minuteOf(new Date(value)))} @input=${pick}>`;
}

function minuteOf(time) {
  const digits = (number, count = 2) => String(number).padStart(count, '0');
  return Number.isNaN(time.getTime())
    ? ''
    : `${digits(time.getFullYear(), 4)}-${digits(time.getMonth() + 1)}-${digits(time.getDate())}T${digits(time.getHours())}:${digits(time.getMinutes())}`;
}
