// The start page: what is broken and what to do, then servers and recent changes.

import { h } from './view.js';
import { explain, get, is_partial, place, quorum } from './api.js';
import { change_strip, follow_strip } from './changes.js';
import { check_output } from './checks.js';
import { follow_failures } from './failures.js';
import { by, clock, count, moment, number } from './format.js';
import { poll } from './live.js';
import {
  button, command, heading, link, link_to, not_yet, notice, quiet, shown, status, url,
} from './parts.js';
import { may } from './permissions.js';
import { follow_servers, missing_servers, server_table } from './servers.js';
import { with_totals } from './service_health.js';

const DOCTOR_MS = 15_000; // it queries every server, and every agent that has a proxy
const NAMED_MAX = 5; // problems of one kind; a link leads to the others
const LEVELS = ['critical', 'warning', 'maintenance', 'none'];

async function read_findings(view, signal) {
  await place.learnt;
  view.doctor = place.datacenter !== place.own
    ? { error: `Open the web UI of an agent in “${place.datacenter}” to see them.` }
    : await get('/v1/agent/doctor', {}, signal).then(findings => ({ findings, at: Date.now() }),
      error => signal.aborted ? view.doctor : { error: explain(error).text });
}

function open(view) {
  follow_failures(view, NAMED_MAX + 1);
  follow_strip(view, {});
  const refresh_servers = follow_servers(view);
  view.refresh_doctor = poll(view, DOCTOR_MS, signal => read_findings(view, signal));
  let is_first = true;
  view.on_leader = () => {
    if (!is_first) view.refresh_doctor();
    is_first = false;
    refresh_servers();
  };
}

// A problem is { level, topic, what, advice, details }.

const PAGES = { quorum: 'cluster', servers: 'cluster', members: 'cluster', proxies: 'mesh' };

const level_of = Level => ({ error: 'critical', warning: 'warning' })[Level] || 'none';

function from_finding({ Level, Check, What, Advice }) {
  const [text, shell] = Advice.split(/: ((?:praetor|systemctl|timedatectl) (?:(?!\. ).)*)$/);
  return { level: level_of(Level), topic: Check,
    what: shown(What), advice: [shown(text), shell && [': ', command(shell)], ' ',
      PAGES[Check] && link(url(PAGES[Check]), `Open the ${PAGES[Check]} page`)] };
}

// This one needs no permission, and does not wait for doctor.
const lost_quorum = view => ({ level: 'critical', topic: 'quorum',
  what: ['The cluster has no leader. ', missing_servers(view)],
  advice: ['Start the missing servers. If they cannot come back, follow the ',
    link(url('cluster'), 'recovery steps'), '.'] });

const from_group = group => ({
  level: level_of(group.Level), topic: group.Topic, what: shown(group.Summary),
  details: [
    group.Since && h('p', null, `Failing since ${moment(group.Since)}. `, shown(group.Change)),
    quiet(shown(group.Cause)),
    !group.Cause.includes(group.Output.trim()) && h('details', { 'aria-label': 'Full output' },
      h('summary', null, 'Full output'), check_output(group.Output)),
    h('p', { class: 'line quiet' }, group.Services.map(name => link_to('services', name)),
      group.Nodes.map(name => link_to('nodes', name)))] });

const grouped_failures = ({ Groups, Omitted }) => [...Groups.map(from_group), Omitted > 0 && {
  level: 'none', topic: 'services', what: link(url('services', '', { status: 'critical' }),
    `${count(Omitted, 'more group')} of failures`) }];

const drained_service = row => ({ level: 'maintenance', topic: 'service',
  what: [link_to('services', row.Name), ` has no healthy instance (0 of ${
    with_totals(row).total}, ${row.Maintenance} in maintenance).`],
  advice: 'End the maintenance, or start another instance.' });

const warning_service = row => ({ level: 'warning', topic: 'service',
  what: [link_to('services', row.Name), ` has no passing instance (${row.Warning} of ${
    with_totals(row).total} with warnings).`],
  advice: 'Queries with ?passing return nothing, and so does DNS with only_passing.' });

const drained_node = ({ Cause }) => ({ level: 'maintenance', topic: 'node',
  what: [link_to('nodes', Cause.Node), ' is in maintenance: ', shown(Cause.Notes)],
  advice: 'Its instances get no traffic until you end the maintenance on the node’s page.' });

function limited({ Items, Matches }, describe, to) {
  const problems = Items.map(describe);
  const more = Matches - NAMED_MAX;
  return more <= 1 ? problems : [...problems.slice(0, NAMED_MAX),
    { ...problems[0], weight: more, what: link(to, `${more} more like these`), advice: null }];
}

function problems_of(view) {
  const { data } = view;
  const listed = (state, describe, to) => data?.[state] ? limited(data[state], describe, to) : [];
  // Without a leader, `lost_quorum` says the same and names the servers.
  // The grouped failures in `data` are more recent than doctor's copy.
  const repeated = ['services', 'nodes', ...quorum.is_lost ? ['quorum', 'servers'] : []];
  const findings = (view.doctor?.findings || [])
    .filter(({ Check, Cause }) => !Cause && !repeated.includes(Check));
  return [
    quorum.is_lost && lost_quorum(view),
    ...data ? grouped_failures(data.report) : [],
    ...listed('drained', drained_service, url('services', '', { status: 'down' })),
    ...listed('warning', warning_service, url('services', '', { status: 'warning' })),
    ...findings.map(from_finding),
    ...listed('maintenance', drained_node, url('nodes', '', { status: 'maintenance' })),
  ].filter(Boolean).sort(by(problem => LEVELS.indexOf(problem.level)));
}

const total = (problems, level) => problems.filter(problem => problem.level === level)
  .reduce((sum, problem) => sum + (problem.weight || 1), 0);

function verdict(view, problems) {
  const [critical, warnings] = ['critical', 'warning'].map(level => total(problems, level));
  if (critical || warnings)
    return [critical > 0 && status('critical', count(critical, 'critical problem')),
      warnings > 0 && status('warning', count(warnings, 'warning'))];
  if (view.error || view.doctor?.error || is_partial()) return status('none', 'Not fully checked');
  if (!view.data || !view.doctor) return status('none', 'Checking');
  return total(problems, 'maintenance') ? status('maintenance', 'Maintenance in progress')
    : status('passing', 'No problems found');
}

const problem_item = ({ level, topic, what, advice, details }) =>
  h('li', { class: `problem ${level}` },
    h('div', null, status(level, level === 'none' ? 'note' : level), h('small', null, topic)),
    h('div', null, h('p', { class: 'what' }, what), advice && quiet(advice), details));

const service_totals = (total, { down = 0, degraded = 0 }) => [
  `${number(total - down - degraded)} of ${count(total, 'service')} healthy`,
  degraded && `${number(degraded)} degraded`, down && `${number(down)} down`,
].filter(Boolean).join(', ');

function draw(view) {
  const problems = problems_of(view);
  const { doctor } = view;
  const { Total, Counts } = view.data?.services || {};
  return [heading(view, 'Overview'), view.error && not_yet(view),
    h('div', { class: 'line verdict', key: 'verdict' },
      h('span', { role: 'status', class: 'line' }, verdict(view, problems)),
      Total > 0 && link(url('services'), service_totals(Total, Counts)),
      h('small', null, !doctor ? 'Running doctor'
        : doctor.at && `doctor ran at ${clock(doctor.at)}`),
      may('read', 'operator') && button('Check again', view.refresh_doctor)),
    problems.length > 0 && h('ul', { class: 'problems', 'aria-label': 'Problems' },
      problems.map(problem_item)),
    doctor?.error && notice('care', 'The findings of doctor are not available', doctor.error),
    h('section', { key: 'servers', class: 'servers' }, h('h2', null, 'Servers'),
      server_table(view)),
    change_strip(view, 'Recent changes')];
}

function trouble(view) {
  const critical = total(problems_of(view), 'critical');
  return critical && `${critical} critical`;
}

export const overview = { title: 'Overview', open, draw, trouble };
