// Numbers, sizes, times and names for people.

const numbers = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });
const wholes = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

export const number = (value) => (Math.abs(value) >= 100 ? wholes : numbers).format(value);

export const count = (value, one, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`;

export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let unit = 0;
  let size = value;
  while (size >= 1024 && unit < units.length - 1) {
    size /= 1024;
    unit++;
  }
  return `${number(size)} ${units[unit]}`;
}

export function duration(seconds) {
  if (seconds < 90) return `${Math.round(seconds)} s`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}

export const milliseconds = (value) => (value >= 1000 ? `${number(value / 1000)} s` : `${number(value)} ms`);

const DAY_MILLIS = 86_400_000;

/** The time of day, and the date if it is not about today. */
export function time(iso) {
  const date = new Date(iso);
  const clock = date.toLocaleTimeString('en-GB');
  return Math.abs(date - Date.now()) < DAY_MILLIS / 2 ? clock : `${date.toLocaleDateString('en-CA')} ${clock}`;
}

/** A list as in a sentence: `n1, n2 and n3`. */
export const list = (names) =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

const ESCAPES = { '\n': '\\n', '\t': '\\t', '\r': '\\r' };
const escaped = (unit) => ESCAPES[unit] ?? `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Escapes the invisible characters of a name, as `gramme ls` does, so that it can't pass for another. */
export const printable = (name) =>
  name.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (found) => found.split('').map(escaped).join(''));

/** Escapes only the characters that reorder a text. */
export const inOrder = (text) => text.replace(/[\u202a-\u202e\u2066-\u2069]/g, escaped);
