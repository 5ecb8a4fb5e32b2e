import type { ShopSettings } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import type { shopSettings } from '@ordermill/service-kit';
import type { Authenticator } from '@ordermill/service-kit/internal';
import type { z } from 'zod';
import type { RequestUser } from './user.js';

type Links = NonNullable<z.infer<typeof shopSettings>['PORTAL_LINKS']>;

/** Returns what this user, or a visitor who is not signed in, may know of the shop's settings. */
export type DescribeShop = (user: RequestUser | undefined) => Promise<ShopSettings>;

/** Only admins get the warnings, and only staff get the address on packing slips, which may be a private one. */
export const describeShop =
  ({ warnings, address, ...publicSettings }: ShopSettings, links: Links, authenticator: Authenticator): DescribeShop =>
  async (user) => {
    if (!user) return { ...publicSettings, warnings: [] };
    const userRoles = links.some(({ roles }) => roles) ? await readRoles(user, authenticator) : [];
    const visible = links.filter(({ roles }) => roles?.some((role) => userRoles.includes(role)) ?? true);
    return {
      ...publicSettings,
      warnings: user.role === 'admin' ? warnings : [],
      ...(user.role !== null && address !== undefined && { address }),
      ...(visible.length > 0 && { links: visible.map(({ on, label, href }) => ({ on, label, href })) }),
    };
  };

/** A session stores only the staff role, so a team's own roles come from its token, where the services read them too. */
const readRoles = async ({ roles, role, session }: RequestUser, authenticator: Authenticator): Promise<readonly string[]> => {
  if (!session) return roles ?? [];
  try {
    return (await authenticator.authenticate(session.token))?.roles ?? [];
  } catch (error) {
    // The portal should open while the OpenID provider is down, even if some links are missing.
    if (error instanceof DomainError && error.kind === 'unavailable') return role === null ? [] : [role];
    throw error;
  }
};
