// Hides private keys in PEM format, so that a shared screen does not reveal them.

// A truncated key reaches to the end of the text or of its JSON string.
const KEY = /(-----BEGIN [A-Z0-9 ]*PRIVATE KEY[A-Z ]*-----)([^"]*?)(?=-----END|\\?"|$)/g;
const PLACEHOLDER = /\[hidden [0-9a-f]{16}\]/g;

const placeholders = new Map(), bodies = new Map();

// Different keys get different placeholders, so that a diff shows a replacement. They are random,
// so that a record cannot name the key of another record and receive it when it is saved.
function placeholder_of(body) {
  if (bodies.has(body)) return body;
  if (!placeholders.has(body)) {
    const [random] = crypto.getRandomValues(new BigUint64Array(1));
    const placeholder = `[hidden ${random.toString(16).padStart(16, '0')}]`;
    placeholders.set(body, placeholder);
    bodies.set(placeholder, body);
  }
  return placeholders.get(body);
}

export const masked = text =>
  text && text.replace(KEY, (_, header, body) => header + placeholder_of(body));

export const unmasked = text => text.replace(PLACEHOLDER, found => bodies.get(found) ?? found);
