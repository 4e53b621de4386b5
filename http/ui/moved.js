// Addresses of Consul's own web view, which bookmarks and run-books hold.

import { url } from './parts.js';

// Consul has an address for each tab of a page.
const SERVICE = new RegExp('^(.+?)/(?:instances(?:/[^/]+/([^/]+)(?:/[^/]+)?)?'
  + '|(?:intentions|topology|services|upstreams|routing|tags)(?:/.*)?)$');
const NODE = new RegExp('^(.+?)/(?:health-checks|service-instances|services|rtt|round-trip-time'
  + '|lock-sessions|metadata)$');

// Sections have other names in Consul's view: returns the section and the name
// in it, and whether a new record is meant.
export function section_of(at, name) {
  if (at === 'overview' && name) return { at: 'cluster', name: '' };
  if (at === 'access' && /^configuration(\/|$)/.test(name))
    return { at: 'config', name: name.slice('configuration/'.length) };
  if (at === 'peers') return { at, name: name.split('/')[0] };
  if (at === 'intentions') return { at: 'access', name: 'intentions' };
  if (at !== 'acls') return { at, name };
  return { at: 'access', name: name.replace(/\/create$/, ''), is_new: name.endsWith('/create') };
}

// Returns the address here, or null. It is asked only if nothing has the whole
// name, as a name may end like an address of Consul.
export function moved(section, name) {
  if (section === 'services') {
    const [, service, instance] = SERVICE.exec(name) || [];
    if (service && /^\/(topology|upstreams|intentions)/.test(name.slice(service.length)))
      return url('services', service, { tab: 'topology' });
    return service ? url('services', service, instance ? { q: instance } : {}) : null;
  }
  if (section === 'nodes') {
    const [, node] = NODE.exec(name) || [];
    return node ? url('nodes', node) : null;
  }
  if (section !== 'kv') return null;
  if (name.endsWith('/edit')) return url('kv', name.slice(0, -'/edit'.length));
  const [, folder] = /^(.*\/)?create$/.exec(name) || [null, null];
  return folder === null ? null : url('kv', folder || '', { new: '' });
}
