// Highlights HCL and checks its structure. Expressions are not parsed, so that
// the files of HCL 1 and HCL 2 both pass.

const TOKEN = new RegExp([
  /(?<comment>(?:#|\/\/).*|\/\*[^]*?(?:\*\/|$(?![^])))/,
  /(?<heredoc><<-?(?<mark>\w+)\r?\n(?:[^]*?^[ \t]*\k<mark>$|(?<unclosed>[^]*)))/,
  /(?<string>"(?:\$\{[^{}]*\}|\$(?!\{[^{}]*\})|[^"\\\n$]|\\.)*")/,
  /(?<number>-?\d[\w.]*|(?:true|false|null)(?![\w-]))/,
  /(?<name>[\p{L}_][\p{L}\w.-]*)/u, /".*|[=!<>]=|=>|[ \t\r]+|[^]/,
].map(part => part.source).join('|'), 'gmu');

const CLOSERS = new Map([['{', '}'], ['[', ']'], ['(', ')']]);

const kind_of = ({ groups }) => groups.heredoc ? 'string'
  : ['comment', 'string', 'number', 'name'].find(kind => groups[kind]) || '';

export const hcl_tokens = text => [...text.matchAll(TOKEN)].map(match =>
  [kind_of(match), match[0]]);

// A statement of a block goes from 'start' through 'name' (and its labels) to a
// nested block, or through 'equals' to 'value'. Returns an error or nothing.
function advance(block, token, kind) {
  const ends = ['\n', '}', ','].includes(token);
  if (block.state === 'start') {
    if (kind) block.state = 'name';
    else if (!ends) return `expected a name, found “${token}”`;
  } else if (block.state === 'name') {
    if (token === '=' || token === '{') block.state = token === '=' ? 'equals' : 'start';
    else if (!kind) return 'expected “=” or “{” after the name';
  } else if (block.state === 'equals') {
    if (ends || token === '=') return 'expected a value after “=”';
    block.state = 'value';
  } else if (ends) {
    block.state = 'start';
  }
}

// Returns the first error with its line, or null.
export function hcl_fault(text) {
  const at = (index, error) => `Line ${text.slice(0, index).split('\n').length}: ${error}`;
  const open = [{ state: 'start' }]; // brackets inside an expression have no state
  for (const match of `${text}\n`.matchAll(TOKEN)) {
    const { 0: token, index } = match, kind = kind_of(match), inner = open.at(-1);
    if (token[0] === '"' && !kind) return at(index, 'unterminated string');
    if (match.groups.unclosed !== undefined) return at(index, 'unterminated heredoc');
    if (token.startsWith('/*') && !token.endsWith('*/')) return at(index, 'unterminated comment');
    if (kind === 'comment' || /^[ \t\r]/.test(token)) continue;
    const error = inner.state && advance(inner, token, kind);
    if (error) return at(index, error);
    if (CLOSERS.has(token)) open.push({ token, index, state: inner.state === 'start' && 'start' });
    else if ('}])'.includes(token) && CLOSERS.get(open.pop().token) !== token)
      return at(index, `unexpected “${token}”`);
  }
  return open.length > 1 ? at(open.at(-1).index, `“${open.at(-1).token}” is not closed`) : null;
}
