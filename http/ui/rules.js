// Checks the rules of a policy as they are typed. Agents refuse broken syntax,
// but pass over a resource that they do not know, and so grant nothing.

const NAMED = ['agent', 'event', 'key', 'node', 'query', 'service', 'session'];
const RESOURCES = new Set([...NAMED, ...NAMED.map(name => name + '_prefix'),
  'acl', 'keyring', 'mesh', 'operator', 'peering']);
const POLICIES = new Set(['read', 'write', 'deny', 'list']);

const TOKEN = /"(?:[^"\\\n]|\\.)*"|\/\*[^]*?\*\/|(?:#|\/\/).*|[\w-]+|\S/g;

// Returns what is wrong first, with its line, or null.
export function rules_fault(text) {
  if (/^\s*\{/.test(text)) return null; // JSON, which the agent checks
  let depth = 0, name = '';
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const at = what => `Line ${text.slice(0, index).split('\n').length}: ${what}`;
    if (/^(#|\/\/|\/\*)/.test(token)) continue;
    if (token === '{') depth++;
    else if (token === '}' && --depth < 0) return at('unmatched closing bracket');
    else if (token === '"') return at('unterminated string');
    else if (/^\w/.test(token)) {
      name = token;
      if (!depth && !RESOURCES.has(name)) return at(`“${name}” is not a valid resource`);
    } else if (token[0] === '"') {
      const value = token.slice(1, -1);
      const is_policy = name === 'policy' || name === 'intentions'
        || (!depth && !NAMED.includes(name.replace('_prefix', '')));
      if (is_policy && !POLICIES.has(value))
        return at(`“${value}” is not read, write, list or deny`);
    }
  }
  return depth ? 'A bracket is not closed' : null;
}
