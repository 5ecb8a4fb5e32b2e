import Router from '@koa/router';
import type { SessionResponse } from '@ordermill/contracts';
import type { PrincipalState } from '@ordermill/service-kit';
import type { SecretCookie } from './secrets.js';
import type { Sessions } from './sessions.js';
import type { DescribeShop } from './shop.js';
import type { SignInMethod } from './sign-in.js';
import { type IdentifyUser, requireSameOrigin } from './user.js';

interface AuthRoutesOptions {
  readonly sessions: Sessions;
  readonly cookie: SecretCookie;
  readonly signIn: SignInMethod;
  readonly identify: IdentifyUser;
  readonly publicUrl: string | undefined;
  readonly shopFor: DescribeShop;
}

/** `/auth`: the portal signs in and out here, and reads who is signed in. */
export const authRoutes = ({ sessions, cookie, signIn, identify, publicUrl, shopFor }: AuthRoutesOptions) => {
  const router = new Router<PrincipalState>({ prefix: '/auth', sensitive: true });
  router.use((ctx, next) => {
    ctx.set('Cache-Control', 'no-store');
    requireSameOrigin(ctx, publicUrl);
    return next();
  });

  router.get('/session', async (ctx) => {
    const { mode, accounts } = signIn;
    const user = await identify(ctx);
    ctx.body = {
      mode,
      user: user ? { id: user.id, name: user.name, role: user.role } : null,
      accounts,
      shop: await shopFor(user),
    } satisfies SessionResponse;
  });

  signIn.addRoutes(router);

  router.post('/sign-out', async (ctx) => {
    const id = cookie.read(ctx);
    const tokens = id === undefined ? undefined : await sessions.end(id);
    cookie.clear(ctx);
    const redirect = tokens && (await signIn.signOut(tokens));
    if (redirect === undefined) ctx.status = 204;
    else ctx.body = { redirect };
  });

  return router.routes();
};
