// Who is signed in: the label in the header, and the details in the token dialog.

import { h } from './view.js';
import { get, is_token_not_found, place, token } from './api.js';
import { moment } from './format.js';
import { grants_of } from './grant_forms.js';
import { sign_on, signed_in_user } from './login.js';
import { chips, facts, notice, shown } from './parts.js';

let known = {};

const identity = () => known.secret === token.get() ? known : {};

// Called for each page, because a token can expire, or be local to one datacenter.
export async function read_identity({ signal, redraw }) {
  await place.learnt;
  const secret = token.get();
  if (!secret || place.lacks_acls) return;
  try {
    known = { secret, record: await get('/v1/acl/token/self', {}, signal) };
  } catch (error) {
    if (is_token_not_found(error)) known = { ...identity(), secret, is_invalid: true };
  }
  redraw();
}

export const own_accessor = () => identity().record?.AccessorID;

// The agent may be unable to say so, as in an outage.
export const has_expired = () =>
  Date.parse(identity().record?.ExpirationTime) <= Date.now() + place.clock_ahead_ms;

const user_name = () => identity().record?.User || signed_in_user()?.name;

function token_name() {
  const { record } = identity();
  return record && (record.Description || `Token ${record.AccessorID.slice(0, 8)}`);
}

export function identity_label() {
  if (!token.get()) return sign_on.methods.length ? 'Sign in' : 'Token';
  if (identity().is_invalid || has_expired()) return 'Invalid token';
  return user_name()?.split(/[ @]/)[0] || token_name() || 'Token set';
}

export function identity_details() {
  if (place.lacks_acls) return h('p', null, 'ACLs are disabled, so no token is needed.');
  if (!token.get())
    return h('p', null, 'You are not signed in. Requests use the agent’s default token, or the '
      + 'anonymous token if it has none.');
  const { record, is_invalid } = identity();
  if (is_invalid)
    return notice('care', 'Invalid token', 'It does not exist in this datacenter, or has expired.');
  const name = user_name() || token_name();
  return [name && h('p', null, 'Signed in as ', h('strong', null, shown(name))),
    record && facts(['Accessor ID', h('code', null, record.AccessorID)],
      ['Policies and identities', grants_of(record).length ? chips(grants_of(record)) : 'none'],
      ['Expires', record.ExpirationTime ? moment(record.ExpirationTime) : 'never'])];
}
