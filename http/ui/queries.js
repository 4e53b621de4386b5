// Prepared queries, and their present results.

import { h } from './view.js';
import { explain, get, path_of } from './api.js';
import { clock } from './format.js';
import {
  button, dialog, facts, field, form, link_to, none, notice, quiet, shown, submit_row,
} from './parts.js';
import { table } from './table.js';

async function run(view, query, name) {
  const result = view.result = { title: `Result of ${name || query.Name || query.ID}` };
  view.redraw();
  try {
    result.answer = await get(path_of('query', name || query.ID, 'execute'));
    result.at = Date.now();
  } catch (error) {
    result.problem = explain(error).text;
  }
  view.redraw();
}

// A template is run with the name that it is to match.
function ask_to_run(view, query) {
  if (!query.Template?.Type) return run(view, query, '');
  const close = () => view.ask_user(null);
  const begin = of => {
    close();
    run(view, query, of.elements.name.value);
  };
  view.ask_user(() => dialog('Run a template', close, form(begin,
    field('Name to look up', { name: 'name', initial: query.Name, required: true }),
    submit_row('Run', close))));
}

const instance = ({ Node, Service }, i) => h('li', { key: i },
  Node.PeerName ? shown(Node.Node) : link_to('nodes', Node.Node), ' ',
  h('span', { class: 'mono' }, shown(Service.Address || Node.Address), ':', Service.Port));

function result_box({ title, answer, problem, at }) {
  if (problem) return notice('bad', title, problem);
  if (!answer) return notice('quiet', title, 'Running');
  return h('section', { class: 'card', 'aria-label': title },
    h('h3', null, shown(title)),
    facts(['Service', shown(answer.Service)], ['Datacenter', answer.Datacenter],
      ['Peer', answer.PeerName && link_to('peers', answer.PeerName)],
      ['As of', clock(at)], ['Failovers', String(answer.Failovers)],
      ['DNS TTL', answer.DNS?.TTL || 'as configured']),
    answer.Nodes?.length ? h('ul', null, answer.Nodes.map(instance))
      : quiet(none('No instances'), '.'));
}

const columns = view => [
  { title: 'Query', class: 'name', sort: one => one.Name || one.ID,
    cell: one => one.Name ? shown(one.Name) : h('code', { class: 'quiet' }, one.ID) },
  { title: 'Service', cell: one => one.Service ? shown(one.Service.Service) : '–' },
  { title: 'Kind', class: 'number second',
    cell: one => one.Template?.Type ? 'template' : 'query' },
  { title: 'Passing only', class: 'number second',
    cell: one => one.Service?.OnlyPassing ? 'yes' : 'no' },
  { title: 'Action', class: 'number', cell: one =>
    button('Run', () => ask_to_run(view, one), { 'aria-label': `Run ${one.Name || one.ID}` }) },
];

export const queries_tab = view => [
  view.data.length
    ? table(view, 'queries', 'Prepared queries', columns(view), view.data, one => one.ID)
    : notice('quiet', none('No prepared queries'),
      'Create them with the HTTP API (POST /v1/query).'),
  view.result && result_box(view.result)];
