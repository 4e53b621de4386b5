// Single sign-on. The whole tab goes to the provider, which returns it to oidc/callback.

import { TOKEN_KEY, access, ask, explain, is_token_not_found, root, token } from './api.js';

const CALLBACK_PATH = root + 'oidc/callback';
// Only the tab that started a login can complete it.
const PENDING_KEY = 'login:' + TOKEN_KEY;
// The name of the user, next to the token that it belongs to.
const USER_KEY = 'user:' + TOKEN_KEY;

export const sign_on = { methods: [], problem: '' };

export const is_callback = () => location.pathname === CALLBACK_PATH;

const token_storage = () => token.is_for_tab() ? sessionStorage : localStorage;

// Returns { name, secret, dc } if the token in use comes from a login in this browser.
export function signed_in_user() {
  const user = JSON.parse(token_storage().getItem(USER_KEY));
  return user?.secret === token.get() ? user : null;
}

// Removes the records of tokens that have been replaced.
export function forget_old_users() {
  for (const storage of [sessionStorage, localStorage])
    if (JSON.parse(storage.getItem(USER_KEY))?.secret !== storage.getItem(TOKEN_KEY))
      storage.removeItem(USER_KEY);
}

const post = async (step, dc, body) => (await ask(`/v1/acl/oidc/${step}`,
  { method: 'POST', query: { dc }, body: JSON.stringify(body), as: '' })).body;

const reason = error => [403, 500].includes(error.status)
  ? error.message.replace(/^(rpc error making call: |Permission denied: )+/, '')
  : explain(error).text;

export async function read_methods() {
  if (!access.policy) return;
  // Without the list, the dialog still accepts a token.
  const response = await ask('/v1/internal/ui/oidc-auth-methods', { as: '' }).catch(() => null);
  sign_on.methods = response?.body || [];
}

export async function begin_sign_in(AuthMethod, dc, is_remembered) {
  const ClientNonce = crypto.getRandomValues(new Uint32Array(5)).join('-');
  try {
    const { AuthURL } = await post('auth-url', dc,
      { AuthMethod, ClientNonce, RedirectURI: location.origin + CALLBACK_PATH });
    sessionStorage.setItem(PENDING_KEY, JSON.stringify({
      request: { AuthMethod, ClientNonce, State: new URL(AuthURL).searchParams.get('state') },
      dc, is_remembered, page: location.href }));
    location.assign(AuthURL);
  } catch (error) {
    sign_on.problem = reason(error);
  }
}

// Returns to the page on which the login began, with a token or with `sign_on.problem`.
export async function complete_sign_in() {
  const query = new URLSearchParams(location.search);
  const pending = JSON.parse(sessionStorage.getItem(PENDING_KEY));
  sessionStorage.removeItem(PENDING_KEY);
  history.replaceState(null, '', pending?.page || root);
  if (!pending || pending.request.State !== query.get('state')) {
    sign_on.problem = 'This login was not started in this tab. Sign in again.';
  } else if (query.has('error')) {
    sign_on.problem =
      `The provider rejected the login: ${query.get('error_description') || query.get('error')}`;
  } else {
    try {
      const { SecretID, User } = await post('callback', pending.dc,
        { ...pending.request, Code: query.get('code'), Issuer: query.get('iss') ?? undefined });
      (pending.is_remembered ? localStorage : sessionStorage)
        .setItem(USER_KEY, JSON.stringify({ name: User, secret: SecretID, dc: pending.dc }));
      token.set(SecretID, pending.is_remembered);
      forget_old_users();
    } catch (error) {
      sign_on.problem = reason(error);
    }
  }
}

// Revokes a token from a login, and returns the message for the user.
export async function sign_out({ secret, dc }) {
  try {
    await ask('/v1/acl/logout', { method: 'POST', query: { dc }, as: secret });
  } catch (error) {
    if (!is_token_not_found(error))
      return `The token is removed from this browser, but not revoked: ${reason(error)}`;
  }
  return 'You are signed out.';
}
