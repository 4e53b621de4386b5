// An independent OpenID provider: node provider.mjs ISSUER CLIENTS_JSON PUBLIC_KEY_PEM
// It has its own pages, because those of the package load fonts from the internet.

import { createPublicKey } from 'node:crypto';
import Provider from 'oidc-provider';

const [issuer, clients, public_key] = process.argv.slice(2);
const jwks = { keys: [createPublicKey(public_key).export({ format: 'jwk' })] };

const provider = new Provider(issuer, {
  clients: JSON.parse(clients).map(client => ({ ...client, jwks })),
  pkce: { required: () => true },
  claims: { email: ['email'], groups: ['groups'] },
  features: { devInteractions: { enabled: false } },
  renderError: (context, error) => { context.body = error; },
  findAccount: (context, sub) => ({ accountId: sub, claims: () => ({
    sub, email: `${sub}@example.com`, groups: sub === 'alice' ? ['operators'] : [] }) }),
});

async function consent(accountId, params) {
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  return { login: { accountId }, consent: { grantId: await grant.save() } };
}

provider.use(async (context, next) => {
  if (!context.path.startsWith('/interaction/')) return next();
  const { req, res, query: { user } } = context;
  if (!user) {
    context.body = '<link rel="icon" href="data:,">'
      + ['alice', 'bob', 'cancel'].map(name => `<a href="?user=${name}">${name}</a>`).join(' ');
    return;
  }
  const { params } = await provider.interactionDetails(req, res);
  context.redirect(await provider.interactionResult(req, res,
    user === 'cancel' ? { error: 'access_denied' } : await consent(user, params)));
});

const { hostname, port } = new URL(issuer);
provider.listen(port, hostname, () => console.log('listening'));
