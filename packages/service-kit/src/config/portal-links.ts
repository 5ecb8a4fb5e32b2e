import { isError } from '@ordermill/kernel';
import { z } from 'zod';

const maxLinks = 20;
const example = '{"on":"order","label":"Invoice","href":"/api/invoices/{orderId}"}';

/** Browsers drop tabs and line breaks from an address and read a backslash as a slash, so `/\host` would lead to another site. */
const findHrefProblem = (href: string): string | undefined => {
  if (href.includes('\\')) return 'must not contain a backslash';
  if (/[\s\p{C}]/u.test(href)) return 'must not contain spaces or invisible characters (write a space as %20)';
  const filled = href.replaceAll('{orderId}', 'id');
  if (/[{}]|%7BorderId%7D/i.test(filled)) return 'can have only the placeholder {orderId}, written exactly so';
  if (filled.startsWith('//')) return 'must not begin with // (write https:// for another site)';
  if (filled.startsWith('/')) return undefined;
  if (!/^https?:\/\/[^/]/i.test(filled) || !URL.canParse(filled)) return 'must be a path that begins with /, or an http(s) URL';
  const { username, password } = new URL(filled);
  return username === '' && password === '' ? undefined : 'must not contain a user name or password, because users can read it';
};

const text = (maxLength: number): z.ZodString =>
  z.string('must be a string').trim().min(1, 'must not be empty').max(maxLength, `must have at most ${maxLength} characters`);

const name = (maxLength: number): z.ZodString =>
  text(maxLength).regex(/^\P{Cc}*$/u, 'must be one line without control characters');

const link = z
  .strictObject(
    {
      on: z.enum(['order', 'menu'], 'must be "order" or "menu"'),
      label: name(60),
      href: text(2_000).superRefine((href, ctx) => {
        const problem = href === '' ? undefined : findHrefProblem(href);
        if (problem !== undefined) ctx.addIssue(problem);
      }),
      roles: z
        .array(name(255), 'must be a list, such as ["admin"]')
        .min(1, 'must name a role, or be left out to show the link to every user')
        .optional(),
    },
    {
      error: (issue) =>
        issue.code === 'unrecognized_keys'
          ? `can have only the keys on, label, href and roles, but has "${issue.keys.join('", "')}"`
          : `must be an object, such as ${example}`,
    },
  )
  .refine(({ on, href }) => on === 'order' || !href.includes('{orderId}'), {
    path: ['href'],
    error: 'cannot contain {orderId}, because a link in the menu has no order',
  });

const links = z.array(link, `must be a JSON list, such as [${example}]`).max(maxLinks, `must have at most ${maxLinks} links`);

const describeIssue = ({ path: [index, key, role], message }: z.core.$ZodIssue): string => {
  if (index === undefined) return message;
  const entry = `link ${Number(index) + 1}`;
  if (key === undefined) return `${entry} ${message}`;
  return role === undefined ? `"${String(key)}" of ${entry} ${message}` : `role ${Number(role) + 1} of ${entry} ${message}`;
};

/** `PORTAL_LINKS`. All faults make one message, because each message about a variable repeats its whole value. */
export const portalLinksSetting = z.string().transform((json, ctx) => {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (error) {
    ctx.addIssue(`must be JSON, such as [${example}] (${isError(error) ? error.message : String(error)})`);
    return z.NEVER;
  }
  const parsed = links.safeParse(value);
  if (parsed.success) return parsed.data;
  ctx.addIssue(parsed.error.issues.map(describeIssue).join('; '));
  return z.NEVER;
});
