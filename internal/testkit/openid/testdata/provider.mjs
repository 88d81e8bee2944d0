// An OpenID provider for tests. It signs in any subject without a password and reads its claims from SUBJECT.json.
import { readFileSync } from 'node:fs';
import Provider from 'oidc-provider';

const { ISSUER, REDIRECT_URL, CLAIMS_DIR } = process.env;
const provider = new Provider(ISSUER, {
  clients: ['edigw', 'other'].map((id) => ({ client_id: id, client_secret: 'secret', redirect_uris: [REDIRECT_URL] })),
  claims: { profile: ['preferred_username', 'groups', 'hasgroups'], email: ['email', 'email_verified'] },
  pkce: { required: () => true },
  features: { devInteractions: { enabled: false } }, // its pages load fonts from the internet
  findAccount: (_, sub) => ({
    accountId: sub,
    claims: () => ({ sub, ...JSON.parse(readFileSync(`${CLAIMS_DIR}/${sub}.json`, 'utf8')) }),
  }),
});

provider.use(async (ctx, next) => {
  if (!ctx.path.startsWith('/interaction/')) return next();
  const accountId = ctx.query.subject;
  if (!accountId) {
    ctx.body = '<!doctype html><link rel="icon" href="data:,"><form><input name="subject"><button>Sign in</button></form>';
    return;
  }
  const { params } = await provider.interactionDetails(ctx.req, ctx.res);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  ctx.redirect(await provider.interactionResult(ctx.req, ctx.res, result));
});

const { hostname, port } = new URL(ISSUER);
provider.listen(port, hostname);
