// Converts bytes, texts and numbers to and from the forms that people read.

const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function bytes_of_base64(text) {
  const raw = atob(text || '');
  const bytes = new Uint8Array(raw.length);
  for (let i = 0; i < raw.length; i++) bytes[i] = raw.charCodeAt(i);
  return bytes;
}

export function base64_of_bytes(bytes) {
  const PIECE = 0x8000; // arguments that one call may take
  let raw = '';
  for (let i = 0; i < bytes.length; i += PIECE)
    raw += String.fromCharCode(...bytes.subarray(i, i + PIECE));
  return btoa(raw);
}

// The text in the bytes, or null if they are none: not UTF-8, or with control
// characters other than tabs and line ends.
export function text_of_bytes(bytes) {
  try {
    const text = strict.decode(bytes);
    return /[\0-\x08\x0e-\x1f\x7f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

export const bytes_of_text = text => new TextEncoder().encode(text);

// Flags have 64 bits, but numbers here only 53, so longer ones are kept as
// strings of digits. Inside a JSON string the quotation marks would be escaped.
export const parse_json = text =>
  JSON.parse(text.replace(/("flags":\s*)(\d{16,})(?=\s*[,}])/gi, '$1"$2"'));
export const write_json = (value, indent) =>
  JSON.stringify(value, null, indent).replace(/("flags":\s*)"(\d+)"/gi, '$1$2');

// Sixteen bytes per line: offset, hexadecimal digits, printable characters.
export function hex_dump(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = bytes.subarray(at, at + 16);
    const digits = Array.from(row, byte => byte.toString(16).padStart(2, '0')).join(' ');
    const signs = Array.from(row, byte =>
      byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.').join('');
    lines.push(`${at.toString(16).padStart(8, '0')}  ${digits.padEnd(48)} ${signs}`);
  }
  return lines.join('\n');
}

export function size(bytes) {
  if (bytes < 1024) return `${bytes} ${bytes === 1 ? 'byte' : 'bytes'}`;
  if (bytes < 1024 * 1024) return `${(bytes / 1024).toFixed(1)} KiB`;
  return `${(bytes / 1024 / 1024).toFixed(1)} MiB`;
}

export const number = value => Number(value).toLocaleString('en').replaceAll(',', '\u202f');
export const count = (many, one, more = one + 's') => `${number(many)} ${many === 1 ? one : more}`;
export const clock = time => new Date(time).toLocaleTimeString();
// With its day, unless that is today.
export const moment = time => !time ? '–'
  : new Date(time).toDateString() === new Date().toDateString() ? clock(time)
    : new Date(time).toLocaleString([], { dateStyle: 'short', timeStyle: 'short' });

export function duration(seconds) {
  if (seconds < 1e-3) return `${(seconds * 1e6).toFixed(0)} µs`;
  if (seconds < 1) return `${(seconds * 1e3).toFixed(seconds < 0.01 ? 2 : 0)} ms`;
  if (seconds < 120) return `${seconds.toFixed(0)} s`;
  if (seconds < 7200) return `${(seconds / 60).toFixed(0)} min`;
  return `${(seconds / 3600).toFixed(0)} h`;
}

export const by = of => (a, b) => {
  const x = of(a), y = of(b);
  return x < y ? -1 : x > y ? 1 : 0;
};
