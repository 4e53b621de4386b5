// Highlights YAML and finds the usual editing mistakes: indentation, duplicate
// keys, missing colons, unclosed quotes and brackets. It is not a full parser.

const QUOTED = /"(?:[^"\\]|\\[^])*"|'(?:[^']|'')*'/y;
const KEY = new RegExp(`(?:${QUOTED.source}|[^\\s"'[{#|>](?:(?! #).)*?)(?= ?:(?:\\s|$))`, 'y');
const SCALAR = /^(?:[-+]?\.?\d[\d_.]*|true|false|null|~)$/;

class Scanner {
  constructor(text) {
    // `levels` are the open collections; `awaits` says that a value may follow.
    Object.assign(this, { text, at: 0, tokens: [], fault: null, levels: [], awaits: true });
    while (this.at < text.length) this.line();
  }

  take(pattern, kind = '') {
    pattern.lastIndex = this.at;
    const token = pattern.exec(this.text)?.[0] || '';
    if (token) this.tokens.push([kind === 'string' && SCALAR.test(token) ? 'number' : kind, token]);
    this.at += token.length;
    return token;
  }

  fail(error, at = this.at) {
    this.fault ||= `Line ${this.text.slice(0, at).split('\n').length}: ${error}`;
  }

  is_at_line_end() {
    return /^[#\r\n]?$/.test(this.text.charAt(this.at));
  }

  line() {
    const start = this.at;
    const is_marker = this.take(/(?:---|\.\.\.)(?!\S)|%.*/y, 'comment');
    if (is_marker) Object.assign(this, { levels: [], awaits: true, is_plain: false });
    const indent = this.take(/[ \t]+/y);
    if (!this.is_at_line_end()) {
      if (indent.includes('\t')) this.fail('tabs cannot be used for indentation');
      this.content(start);
    }
    this.take(/[ \t]+/y);
    this.take(/#.*/y, 'comment');
    if (this.take(/.+/y)) this.fail('unexpected text after the value');
    this.take(/\r\n|[^]/y);
  }

  content(start) {
    let column = this.at - start;
    if (this.is_plain && column > (this.levels.at(-1)?.column ?? -1))
      return this.plain('unexpected indentation, or a missing “:” on the line before');
    this.is_plain = false;
    for (let mark; (mark = this.take(/[-?:](?: +|(?!\S))/y)); column = this.at - start)
      this.enter(column, mark[0] === '-');
    const key = this.take(KEY, 'name');
    if (key) {
      this.enter(column, false, key);
      this.take(/ ?:[ \t]*/y);
    }
    this.take(/(?:[&!]\S*[ \t]*)+/y, 'number');
    if (this.is_at_line_end()) return;
    if (!key && (!this.awaits || column <= (this.levels.at(-1)?.column ?? -1)))
      this.fail('expected “key: value” or “- item”');
    this.awaits = false;
    this.value();
  }

  // A list may have the same indentation as the key that it belongs to.
  enter(column, is_list, key) {
    const depth = column + (is_list ? 0.5 : 0);
    while (this.levels.at(-1)?.depth > depth) {
      this.levels.pop();
      this.awaits = false;
    }
    if (this.levels.at(-1)?.depth !== depth) {
      if (!this.awaits) this.fail('the indentation does not match the lines before');
      this.levels.push({ column, depth, keys: new Set() });
    }
    const { keys } = this.levels.at(-1);
    if (key && key !== '<<' && keys.has(key)) this.fail(`duplicate key “${key}”`);
    keys.add(key);
    this.awaits = true;
  }

  value() {
    const first = this.text[this.at];
    if (this.take(/[|>][-+\d]*(?: +#.*| *)/y)) {
      const indent = (this.levels.at(-1)?.column ?? -1) + 1;
      this.take(new RegExp(`(?:\\r?\\n(?: {${indent}}.*| *$))*`, 'ym'), 'string');
    } else if ('"\''.includes(first)) {
      if (!this.take(QUOTED, 'string')) this.fail('unterminated string');
    } else if ('[{'.includes(first)) {
      this.flow();
    } else {
      if ('@`'.includes(first)) this.fail(`a value that starts with “${first}” needs quotes`);
      this.plain('a value that contains “: ” needs quotes');
    }
  }

  plain(colon_error) {
    this.is_plain = true;
    if (/:(\s|$)/.test(this.take(/(?:(?![ \t]#).)+/y, 'string'))) this.fail(colon_error);
  }

  flow() {
    const start = this.at, closers = [];
    do {
      if (this.take(QUOTED, 'string') || this.take(/#.*/y, 'comment') || this.take(/[\s,:]+/y)
          || this.take(/(?:(?! #|: )[^,[\]{}\n])+/y, 'string')) continue;
      const bracket = this.take(/[^]/y);
      if (bracket === '[' || bracket === '{') closers.push(bracket === '[' ? ']' : '}');
      else if (closers.pop() !== bracket) return this.fail('a bracket is not closed', start);
    } while (closers.length);
  }
}

export const yaml_tokens = text => new Scanner(text).tokens;
// Returns the first error with its line, or null.
export const yaml_fault = text => new Scanner(text).fault;
