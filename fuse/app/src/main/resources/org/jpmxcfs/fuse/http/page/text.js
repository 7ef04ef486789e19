/** Times, sizes and people in words. */

const LOCALE = 'en-GB';
const clockFormat = new Intl.DateTimeFormat(LOCALE, { hour: '2-digit', minute: '2-digit', second: '2-digit' });
const dayFormat = new Intl.DateTimeFormat(LOCALE, { weekday: 'short', day: 'numeric', month: 'short' });
const yearFormat = new Intl.DateTimeFormat(LOCALE, { day: 'numeric', month: 'short', year: 'numeric' });
const numberFormat = new Intl.NumberFormat(LOCALE);

const DAY_MILLIS = 86_400_000;

/** The time of day: 14:02:11. */
export function clock(millis) {
  return clockFormat.format(millis);
}

/** The day: today, yesterday, or its date. */
export function day(millis) {
  const midnight = new Date().setHours(0, 0, 0, 0);
  if (millis >= midnight) {
    return 'today';
  }
  if (millis >= midnight - DAY_MILLIS) {
    return 'yesterday';
  }
  return (midnight - millis < 300 * DAY_MILLIS ? dayFormat : yearFormat).format(millis);
}

/** Day and time. */
export function moment(millis) {
  return `${day(millis)} ${clock(millis)}`;
}

/** How long something took or is ago: 40 s, 5 min, 3 h, 9 days. */
export function duration(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 100) {
    return `${seconds} s`;
  }
  const minutes = Math.round(seconds / 60);
  if (minutes < 100) {
    return `${minutes} min`;
  }
  const hours = Math.round(minutes / 60);
  return hours < 48 ? `${hours} h` : `${Math.round(hours / 24)} days`;
}

/** A count with separators. */
export function number(count) {
  return numberFormat.format(count);
}

/** A count with its noun: 1 file, 3 files. */
export function counted(count, noun) {
  return `${number(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** A remark of the node as a sentence. */
export function sentence(text) {
  return `${text.replace(/^[a-z]+ /, word => word[0].toUpperCase() + word.slice(1)).replace(/\.$/, '')}.`;
}

/** Bytes: 412 B, 1.2 kB, 31 MB. */
export function size(bytes) {
  return scaled(bytes, 1000, ['B', 'kB', 'MB', 'GB', 'TB']);
}

/** A short time: 412 µs, 1.3 ms. */
export function micros(time) {
  return scaled(time, 1000, ['µs', 'ms', 's']);
}

function scaled(value, step, units) {
  let unit = 0;
  while (Math.abs(value) >= step && unit < units.length - 1) {
    value /= step;
    unit++;
  }
  const isExact = unit === 0 && Number.isInteger(value);
  return `${isExact || value >= 10 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}
