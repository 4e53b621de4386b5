// The frame around the views: addresses, shortcuts, and what all views share.

import { draw, h } from './view.js';
import { act, failure_notice } from './actions.js';
import { TOKEN_KEY, access, get, place, quorum, root, token } from './api.js';
import {
  button, dialog, field, form, has_typed, heading, link, notice, row, shown, submit_row, url,
  writing,
} from './parts.js';
import { access_view } from './access.js';
import { changes } from './changes.js';
import { clients } from './clients.js';
import { cluster } from './cluster.js';
import { compare } from './compare.js';
import { config } from './config.js';
import { coordination } from './coordination.js';
import { folder } from './folder.js';
import { history_view } from './history.js';
import { identity_details, identity_label, read_identity } from './identity.js';
import { key } from './key.js';
import { is_folder } from './kv.js';
import {
  begin_sign_in, complete_sign_in, forget_old_users, is_callback, read_methods, sign_on, sign_out,
  signed_in_user,
} from './login.js';
import { lagging_source, poll } from './live.js';
import { lookup } from './lookup.js';
import { mesh } from './mesh.js';
import { moved, section_of } from './moved.js';
import { node, nodes } from './nodes.js';
import { overview } from './overview.js';
import { peers_view } from './peers.js';
import { is_deciding, watch_permissions } from './permissions.js';
import { freshness_badge, stale_banner, watch_quorum } from './quorum.js';
import { search } from './search.js';
import { service } from './service.js';
import { services } from './services.js';
import { density } from './table.js';

const SEQUENCE_MS = 1500; // between the two keys of "g s"
const MANAGEMENT_POLICY = '00000000-0000-0000-0000-000000000001';
const SAID_MS = 8000; // how long a message stays, for slow readers
const UNDO_MS = 120_000;
const DATACENTERS_MS = 10_000;

const kv_view = (name, query) => query.has('find') ? search : query.has('compare') ? compare
  : query.has('history') ? history_view : is_folder({ name, query }) ? folder : key;

// The menu. A section has an address, a key after "g", and the view for a name in it.
const groups = {
  Status: [
    { at: 'overview', key: 'v', title: 'Overview', view: () => overview },
    { at: 'changes', key: 'h', title: 'Changes', view: () => changes },
  ],
  Discovery: [
    { at: 'services', key: 's', title: 'Services', view: name => name ? service : services },
    { at: 'nodes', key: 'n', title: 'Nodes', view: name => name ? node : nodes },
    { at: 'lookup', key: 'l', title: 'Look up', view: () => lookup },
  ],
  Data: [
    { at: 'kv', key: 'k', title: 'Keys', view: kv_view },
    { at: 'coordination', key: 'o', title: 'Coordination', view: () => coordination },
  ],
  Traffic: [
    { at: 'mesh', key: 'm', title: 'Mesh', view: () => mesh },
    { at: 'peers', key: 'p', title: 'Peers', view: peers_view },
    { at: 'config', key: 'f', title: 'Config', view: () => config },
  ],
  Administration: [
    { at: 'access', key: 'a', title: 'Access', view: () => access_view },
    { at: 'cluster', key: 'c', title: 'Cluster',
      view: name => name === 'clients' ? clients : cluster },
  ],
};
const sections = Object.values(groups).flat();

const frame = { view: null, address: '', dialog: null, datacenters: [], said: '', visits: 0 };

// -- addresses

function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

// Consul's addresses: DATACENTER/SECTION/NAME. Without a datacenter, the
// agent's own is meant.
function parse(location) {
  const parts = location.pathname.slice(root.length).split('/').map(decoded);
  const is_section = part => sections.some(one => one.at === part);
  // These are also likely names of datacenters.
  const has_datacenter = !is_section(parts[0])
    || (['overview', 'config', 'peers'].includes(parts[0]) && is_section(parts[1]));
  const datacenter = (has_datacenter && parts.shift().toLowerCase()) || place.own;
  if (datacenter !== place.datacenter) {
    quorum.set_lost(false);
    frame.undo = null;
  }
  place.datacenter = datacenter;
  const query = new URLSearchParams(location.search);
  const { at, name, is_new } = section_of(parts.shift() || 'overview', parts.join('/'));
  if (is_new) query.set('new', '');
  return { at, query, name: query.get('name') ?? name };
}

const nowhere = {
  title: 'Not found',
  open: view => { view.data = true; },
  draw: view => [heading(view, 'There is no such page'),
    notice('quiet', location.pathname, ' ', link(url('services'), 'All services'))],
};

// The fields of a view that outlast a reload of its data. `input` has what the user has entered.
function view_base(at, name, query, input) {
  const base = { name, query, input, section: at, redraw, say,
    of: sections.find(one => one.at === at)?.view(name, query) || nowhere,
    is_shown: () => Object.getPrototypeOf(frame.view) === base,
    go: (...where) => base.is_shown() && go(...where),
    ask_user: make => base.is_shown() && ask_user(make),
    dialog_signal: () => frame.dialog_stop.signal,
    log_in: () => open_token_dialog(),
    set_query: (key, text) => set_query(frame.view, key, text),
    get error() { return lagging_source(this)?.error; } };
  return base;
}

function show({ scroll = 0, focus = true, input = {} } = {}) {
  frame.view?.stop.abort();
  frame.address = location.href;
  const { at, name, query } = parse(location);
  ask_user(null);
  if (focus) frame.visits++;
  frame.view = Object.create(view_base(at, name, query, input));
  open_view(frame.view, false);
  Object.assign(frame.view, { scroll, focus });
}

// Drops everything that the page has read, and reads it again with the present rights.
function open_view(view, has_input) {
  view.stop?.abort();
  for (const name of Object.keys(view)) delete view[name];
  view.stop = new AbortController();
  Object.assign(view, { signal: view.stop.signal, sources: new Set() });
  access.filtered = false;
  watch_quorum(view);
  watch_permissions(view, on_new_rights, has_input);
  read_identity(view);
  poll(view, DATACENTERS_MS, async signal => {
    frame.datacenters = await get('/v1/catalog/datacenters', {}, signal)
      .catch(() => frame.datacenters);
  });
  view.of.open(view);
  redraw();
}

// A dialog may show data too, so it stays only for its input.
function on_new_rights() {
  frame.undo = null;
  if (!has_dialog_input() && !writing.is_pending && frame.dialog !== token_dialog) ask_user(null);
  learn_place();
  open_view(frame.view, is_editing());
}

// Leaves an address of Consul that names nothing here for the one that does.
// Returns whether it did.
function follow_move(view) {
  if (view.data === undefined && view.error?.status !== 403) return false;
  const first = !view.answered;
  view.answered = true;
  const is_nothing = !view.data || view.data.length === 0;
  const to = first && is_nothing && moved(view.section, view.name);
  if (to) go(to, { replace: true });
  return Boolean(to);
}

function keep_scroll() {
  history.replaceState({ scroll: scrollY }, '');
}

const has_text = selector => [...document.querySelectorAll(selector)].some(has_typed);
const is_editing = () => frame.view.of.is_dirty?.(frame.view) || has_text('main form');
const has_dialog_input = () => Boolean(frame.dialog) && has_text('dialog');
const has_work = () => Boolean(frame.view) && (is_editing() || has_dialog_input());
const would_lose_work = () => has_work() && !confirm('Leave without saving?');

// With `input`, the caller has dealt with unsaved input, and the next page starts with this one.
function go(to, { replace = false, focus = true, input } = {}) {
  if (!input && would_lose_work()) return;
  if (!replace) keep_scroll();
  history[replace ? 'replaceState' : 'pushState']({ scroll: 0 }, '', to);
  show({ focus, input });
}

function set_query(view, key, text) {
  if (text) view.query.set(key, text);
  else view.query.delete(key);
  view.on_query?.(key);
  const query = view.query.toString();
  history.replaceState(history.state, '', location.pathname + (query ? '?' + query : ''));
  frame.address = location.href;
  redraw();
}

// -- drawing: once a turn, however much has changed

let due = false;
function redraw() {
  if (due) return;
  due = true;
  queueMicrotask(() => {
    due = false;
    draw_all();
  });
}

// Shows a message, which screen readers read out. `undo` is a write for `act`.
function say(text, undo) {
  Object.assign(frame, { said: text, undo });
  clearTimeout(frame.forget);
  if (text) frame.forget = setTimeout(say, undo ? UNDO_MS : SAID_MS, '');
  redraw();
}

// An undo that has failed can be tried again.
function run_undo({ said, undo, view }) {
  act(view, () => undo().catch(error => {
    say(said, undo);
    throw error;
  }));
}

function ask_user(make) {
  if (make && !frame.dialog) frame.opener = document.activeElement;
  frame.dialog_stop?.abort();
  Object.assign(frame, { dialog: make, dialog_stop: new AbortController() });
  if (frame.view) frame.view.failure = null;
  redraw();
}

const close_dialog = () => ask_user(null);

const menu = view => h('nav', { 'aria-label': 'Sections' },
  Object.entries(groups).map(([name, members]) => h('div', { key: name },
    h('small', { id: `group-${name}` }, name),
    h('ul', { 'aria-labelledby': `group-${name}` }, members.map(({ at, title }) =>
      h('li', { key: at },
        h('a', { href: url(at), 'aria-current': at === view.section ? 'page' : null }, title)))))));

function header(view) {
  const elsewhere = [...new Set([place.datacenter, ...frame.datacenters])];
  return h('header', { class: 'top' },
    h('a', { class: 'brand', href: url('overview') }, 'praetor'),
    menu(view),
    freshness_badge(view),
    h('label', { class: 'datacenter' }, h('span', { class: 'unseen-text' }, 'Datacenter'),
      h('select', { value: place.datacenter, onchange: event => {
        go(`${root}${encodeURIComponent(event.target.value)}/${view.section}`);
        redraw(); // shows the old one again if the user stays
      } }, elsewhere.map(name => h('option', { key: name, value: name }, name)))),
    button('Compact', () => { density.set(!density.is_compact); redraw(); },
      { 'aria-pressed': String(density.is_compact), class: 'density' }),
    button(shown(identity_label()), () => open_token_dialog(),
      { class: 'account', title: identity_label() }),
    button('?', () => ask_user(help_dialog),
      { 'aria-label': 'Keyboard shortcuts', class: 'help' }));
}

function draw_all() {
  const view = frame.view;
  if (follow_move(view)) return;
  // A read that had succeeded is now denied.
  if (view.error?.status === 403 && lagging_source(view).at) return on_new_rights();
  let content;
  try {
    content = view.of.draw(view);
  } catch (error) {
    console.error(error);
    content = [heading(view, view.of.title),
      notice('bad', 'Failed to display this page', String(error))];
  }
  const title = typeof view.of.title === 'function' ? view.of.title(view) : view.of.title;
  const trouble = quorum.is_lost ? 'No leader' : view.data && view.of.trouble?.(view);
  document.title = `${trouble ? trouble + ' · ' : ''}${title} · praetor`;
  document.documentElement.classList.toggle('compact', density.is_compact);
  // A field loses the focus when its dialog is disabled for a write.
  const focused = document.querySelector('dialog') || document.activeElement;
  draw(document.getElementById('app'),
    h('a', { class: 'skip', href: '#main' }, 'Skip to the content'),
    header(view),
    h('main', { id: 'main', key: frame.visits, tabindex: '-1',
                'aria-busy': String(is_deciding() || writing.is_pending) },
      stale_banner(view), content, !frame.dialog && failure_notice(view)),
    h('p', { class: 'said', role: 'status', 'aria-live': 'polite' },
      writing.is_pending && !frame.dialog ? 'Waiting for the cluster' : frame.said,
      frame.undo && button('Undo', () => run_undo(frame))),
    frame.dialog && frame.dialog());
  if (!focused.isConnected) focus_after(focused);
  settle(view);
}

// When a form or a dialog goes, the focus returns to the button that opened
// it, or to the heading.
function focus_after(gone) {
  if (!gone.closest('form, dialog')) return;
  const opener = gone.closest('dialog') && frame.opener?.isConnected ? frame.opener
    : document.querySelector('main [data-key=e]') || document.querySelector('h1');
  opener?.focus({ preventScroll: true });
}

// After the first drawing the focus is on the heading, where screen readers
// begin. With the first data, the page scrolls to where the user left it, or to
// the top.
function settle(view) {
  if (view.focus) document.querySelector('h1')?.focus({ preventScroll: true });
  view.focus = false;
  if (view.data === undefined && !view.error) return;
  if (view.scroll != null) scrollTo(0, view.scroll);
  view.scroll = null;
}

// -- dialogs of the frame

function use_token(secret, is_remembered) {
  token.set(secret, is_remembered);
  forget_old_users();
  say(secret ? 'The token is set.' : 'The token is removed.');
  ask_user(null);
  on_new_rights();
}

function open_token_dialog(problem = '') {
  sign_on.problem = problem;
  ask_user(token_dialog);
  read_methods().then(redraw);
}

function log_out() {
  const user = signed_in_user();
  use_token('');
  if (user) sign_out(user).then(say);
}

const sign_in_button = ({ Name, DisplayName }) => button(`Sign in with ${DisplayName || Name}`,
  () => begin_sign_in(Name, place.datacenter || null,
    document.querySelector('dialog [name=remember]').checked).then(redraw),
  { key: Name, class: 'main' });

const token_dialog = () => dialog('Token', close_dialog,
  h('div', { class: 'sign-on' },
    sign_on.problem && notice('bad', 'Failed to sign in', sign_on.problem),
    identity_details(),
    sign_on.methods.length > 0 && row(sign_on.methods.map(sign_in_button))),
  form(({ elements }) => use_token(elements.token.value.trim(), elements.remember.checked),
    field('Secret ID', { name: 'token', type: 'password', initial: token.get() }),
    h('label', { class: 'choice' }, h('input', { type: 'checkbox', name: 'remember',
      ref: box => { box.checked = !token.is_for_tab(); } }),
    'Stay logged in: store the token in this browser, for all tabs, until I log out'),
    submit_row('Use token', close_dialog,
      token.get() && button('Log out', log_out, { class: 'danger' }))));

const shortcuts_off = () => localStorage.getItem('shortcuts') === 'off';

const help_dialog = () => dialog('Keyboard shortcuts', close_dialog,
  h('dl', { class: 'keys' }, [
    ['/', 'search or filter'],
    ...sections.map(one => [`g ${one.key}`, one.title.toLowerCase()]),
    ['j  k', 'next and previous row'], ['Enter', 'open'], ['e', 'edit a key'],
    ['Ctrl+Enter', 'save'], ['Esc', 'close, or leave a field'], ['?', 'this help'],
  ].map(([keys, text]) => h('div', { key: keys },
    h('dt', null, keys.split(/ +/).map(key => h('kbd', null, key))), h('dd', null, text)))),
  h('label', { class: 'choice' }, h('input', { type: 'checkbox', checked: !shortcuts_off(),
    onchange: event => localStorage.setItem('shortcuts', event.target.checked ? 'on' : 'off') }),
    'Enable single-key shortcuts (Esc, Enter and Ctrl+Enter always work)'),
  row(button('Close', close_dialog)));

// -- keys and clicks

let went = 0; // when "g" was pressed

// Moves the focus from row to row, each of which begins with a link, or from
// instance to instance.
function step(direction) {
  const links = [...document.querySelectorAll(
    'main tbody th a, .expander, .what a, .vertex strong a')];
  if (!links.length) return;
  const here = links.indexOf(document.activeElement);
  const next = here < 0 ? (direction > 0 ? 0 : links.length - 1) : here + direction;
  links[Math.min(Math.max(next, 0), links.length - 1)].focus();
}

// A page without a search leads to that of the services, which also finds nodes and addresses.
function focus_search() {
  const find = () => document.querySelector('main input[type=search]')
    || document.querySelector('main input[name=find]');
  if (!find()) go(url('services'));
  queueMicrotask(() => find()?.focus());
}

function on_key(event) {
  const field = event.target.closest('input, textarea, select');
  if (event.key === 'Escape' && field && !event.target.closest('dialog')) field.blur();
  if (field || event.ctrlKey || event.metaKey || event.altKey) return;
  if (shortcuts_off() || frame.dialog) return;
  const second = event.timeStamp - went < SEQUENCE_MS;
  went = 0;
  const section = second && sections.find(one => one.key === event.key);
  const action = {
    g: () => { went = event.timeStamp; },
    j: () => step(1), k: () => step(-1),
    '?': () => ask_user(help_dialog),
    '/': focus_search,
    e: () => document.querySelector('main [data-key=e]')?.click(),
  }[event.key];
  if (!section && !action) return;
  event.preventDefault();
  if (section) go(url(section.at));
  else action();
}

// The second click of a double click could hit the button that has replaced the first one.
function ignore_second_click(event) {
  if (event.detail < 2 || !event.target.closest('[type=submit], .danger, .said button')) return;
  event.preventDefault();
  event.stopPropagation();
}

function on_click(event) {
  const a = event.target.closest('a[href]');
  if (!a || event.defaultPrevented || event.button || a.download) return;
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  const to = new URL(a.href);
  if (to.origin !== location.origin || !to.pathname.startsWith(root)) return;
  event.preventDefault();
  if (to.hash === '#main') document.getElementById('main').focus();
  else go(to.pathname + to.search);
}

// -- start

// The view does not wait for these answers: without a datacenter it shows the
// agent's own, whose name is filled in later.
async function learn_place() {
  let learnt;
  place.learnt = new Promise(done => { learnt = done; });
  const self = get('/v1/agent/self').catch(() => {}).then(agent => { place.agent = agent; });
  // Unlike the route that tests permissions, reading a policy needs no leader.
  const [datacenters, policy] = await Promise.allSettled(
    [get('/v1/catalog/datacenters'), get(`/v1/acl/policy/${MANAGEMENT_POLICY}`)]);
  // Without a leader, a client agent takes seconds to resolve a token.
  if (!quorum.is_lost || !datacenters.value?.length) await self;
  place.may_read_acl = Boolean(policy.value);
  place.lacks_acls = policy.reason?.status === 401;
  frame.datacenters = datacenters.value || [];
  // The agent's own comes first.
  place.own = place.agent?.Config.Datacenter || frame.datacenters[0] || '';
  learnt();
  if (!token.get()) read_methods().then(redraw);
  if (!place.datacenter && place.own) {
    place.datacenter = place.own;
    history.replaceState(history.state, '', url(frame.view.section, frame.view.name,
      Object.fromEntries(frame.view.query)));
  }
  redraw();
}

function start_again() {
  learn_place();
  show({ focus: false });
}

history.scrollRestoration = 'manual';
addEventListener('popstate', event => {
  if (would_lose_work()) history.pushState(null, '', frame.address);
  else show({ scroll: event.state?.scroll || 0 });
});
addEventListener('beforeunload', event =>
  (has_work() || writing.is_pending) && event.preventDefault());
addEventListener('storage', event => event.key === TOKEN_KEY && on_new_rights());
addEventListener('copied', event => say(event.detail));
addEventListener('keydown', on_key);
addEventListener('click', ignore_second_click, { capture: true });
addEventListener('click', on_click);
document.addEventListener('visibilitychange', () => frame.view && redraw());
let frames = false;
for (const what of ['scroll', 'resize'])
  addEventListener(what, () => {
    if (frames || !frame.view) return;
    frames = true;
    requestAnimationFrame(() => { frames = false; draw_all(); });
  }, { passive: true });
if (is_callback())
  complete_sign_in().then(() => {
    start_again();
    if (sign_on.problem) open_token_dialog(sign_on.problem);
  });
else start_again();
