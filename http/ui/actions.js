// Carries out what the user asks to change: one write at a time, and a message with its outcome.

import { h } from './view.js';
import { explain } from './api.js';
import { refresh } from './live.js';
import { button, dialog, form, notice, row, writing } from './parts.js';

// Runs `write` unless another write is under way. It returns the message for the user, which may be
// { text, undo }, or nothing if it has opened a dialog. Its failure stays on the page, or in the
// dialog, until the next attempt.
export async function act(view, write) {
  if (writing.is_pending) return;
  writing.is_pending = true;
  view.failure = null;
  view.say('');
  try {
    const outcome = await write();
    if (outcome) view.say(outcome.text ?? outcome, outcome.undo);
  } catch (error) {
    const { title, text } = explain(error);
    if (view.is_shown()) view.failure = { title, text };
    else view.say(`${title}. ${text}`);
  }
  writing.is_pending = false;
  refresh(view);
  view.redraw();
}

export const failure_notice = view => view.failure && h('div', {
  key: 'failure', class: 'failure', ref: element => element.scrollIntoView({ block: 'nearest' }),
}, notice('bad', view.failure.title, view.failure.text));

// Opens a dialog, which `content(close)` draws. During a write it cannot be used or closed, except
// for what `progress()` draws.
export function open_dialog(view, title, content, progress) {
  const close = () => view.ask_user(null);
  view.ask_user(() => dialog(title, close,
    h('fieldset', { class: 'bare', role: 'none', disabled: writing.is_pending }, content(close)),
    writing.is_pending && (progress?.() || notice('quiet', 'Waiting for the cluster')),
    failure_notice(view)));
}

// Like `act`, but the dialog closes after the write, unless that has opened another.
export const act_in_dialog = (view, write) => act(view, async () => {
  const outcome = await write();
  if (outcome) view.ask_user(null);
  return outcome;
});

// Asks before a write that loses data. Without `verb`, there is nothing to confirm.
export const ask_first = (view, title, content, verb, write) => open_dialog(view, title, close => [
  content, row(verb && button(verb, () => act_in_dialog(view, write), { class: 'danger' }),
    button('Cancel', close))]);

// A dialog with fields. `write` gets the form.
export const ask_for_input = (view, title, content, write) => open_dialog(view, title, close =>
  form(of => act_in_dialog(view, () => write(of)), content(close)));
