// The languages of values: detection, validation, and an editor that highlights.

import { h } from './view.js';
import { hcl_fault, hcl_tokens } from './hcl.js';
import { yaml_fault, yaml_tokens } from './yaml.js';

export const HIGHLIGHTED_MAX = 64 * 1024; // characters

export function json_fault(text) {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return error.message;
  }
}

// `tokens` splits a text into [class, text]. JSON's literals are also HCL's.
export const LANGUAGES = {
  text: {},
  JSON: { extension: /\.json$/i, looks: /^\s*[[{]/, fault: json_fault, tokens: hcl_tokens },
  HCL: { extension: /\.(hcl|tf|tfvars|nomad)$/i, fault: hcl_fault, tokens: hcl_tokens,
         looks: /^[\w-]+(?:(?: +"[^"\n]*")* *\{| += *["[{])/m },
  YAML: { extension: /\.ya?ml$/i, fault: yaml_fault, tokens: yaml_tokens,
          looks: /^---$|^[\w.-]+:(?: .*)?\r?\n\s*(?:- |#|[\w.-]+:\s)/m },
};

// The key's extension decides. Without one, only a valid text has a language.
export function language_of(key, text) {
  const find = test => Object.keys(LANGUAGES).find(name => test(LANGUAGES[name]));
  return find(({ extension }) => extension?.test(key))
    || find(({ looks, fault }) => looks?.test(text) && !fault(text)) || 'text';
}

export const fault_of = (language, text) => text.trim() && LANGUAGES[language].fault?.(text);

export const highlighted = (tokens, show = text => text) => tokens.map(([kind, text]) =>
  kind ? h('span', { class: `syntax-${kind}` }, show(text)) : show(text));

// A text area with transparent text, over a highlighted copy. `edit` has `text`
// and the `language` that the user has selected, if any.
export function value_editor(view, edit, detected, props) {
  const language = edit.language || detected;
  const tokens = edit.text.length <= HIGHLIGHTED_MAX && LANGUAGES[language].tokens?.(edit.text);
  const fault = fault_of(language, edit.text);
  const set = name => event => { edit[name] = event.target.value; view.redraw(); };
  const align = area => area.previousSibling?.scrollTo(area.scrollLeft, area.scrollTop);
  return h('div', { class: 'field', key: 'value' }, h('span', null, 'Value'),
    h('div', { class: 'editor' },
      tokens && h('pre', { 'aria-hidden': 'true', ref: copy => align(copy.nextSibling) },
        h('div', null, highlighted(tokens))),
      h('textarea', { name: 'value', 'aria-label': 'Value', value: edit.text, spellcheck: 'false',
        dir: tokens ? 'ltr' : 'auto', oninput: set('text'), onchange: set('text'),
        onscroll: event => align(event.target), ...props })),
    h('div', { class: 'actions' },
      h('select', { 'aria-label': 'Syntax', value: language, onchange: set('language') },
        Object.keys(LANGUAGES).map(name => h('option', { key: name, value: name }, name))),
      h('small', { role: 'status', class: fault ? 'fault' : '' },
        fault || (language !== 'text' && 'No syntax errors found.'))));
}
