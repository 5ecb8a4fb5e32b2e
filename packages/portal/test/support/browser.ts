import { programOrSkip, requireProgram } from '@ordermill/testbed';
import { expect as playwrightExpect } from '@playwright/test';
import { type Browser, chromium, type Page } from 'playwright-core';
import { theShop } from './shop.js';

const timeout = 60_000;

/** Its assertions on a page or locator, and `expect.poll`, retry until they hold. */
export const expect = playwrightExpect.configure({ timeout });

/** Makes an assertion compare the text that a user sees, with its line breaks and without hidden parts. */
export const asShown = { useInnerText: true };

export const desktop = { screen: 'desktop', viewport: { width: 1280, height: 800 }, colorScheme: 'light' } as const;
export const phone = { screen: 'phone', viewport: { width: 360, height: 780 }, colorScheme: 'dark' } as const;

export type Look = typeof desktop | typeof phone;

const disabledFeatures = [
  // For each context, Chromium would render two hidden pages of its address bar, which cost as much as a short test.
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  // Chromium reads only the last --disable-features, so these repeat what Playwright disables for steady and offline tests.
  'AimEnabled',
  'AvoidCorsURLLoaderRestartOnRedirect',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
  'ThirdPartyStoragePartitioning',
];

const args = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-background-networking',
  // The pages of the test's OpenID provider would load fonts from the internet.
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE *localhost, EXCLUDE 127.*',
  `--disable-features=${disabledFeatures.join(',')}`,
];

let browser: Promise<Browser> | undefined;

/** Skips a suite if there is no browser. */
export const skipWithoutBrowser = (suite: Mocha.Context): void => {
  programOrSkip(suite, 'chromium');
};

/** Collects script errors and violations of the content security policy. */
const watch = (page: Page, complaints: string[]): void => {
  page.on('pageerror', ({ message }) => complaints.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) complaints.push(message.text());
  });
};

/** The portal reloads when it cannot load a script, so the test that then times out does not show the cause. */
const logFailedScripts = (page: Page): void => {
  page.on('requestfailed', (request) => {
    if (request.resourceType() === 'script') process.stderr.write(`${request.url()} failed: ${request.failure()?.errorText}\n`);
  });
};

/** Opens a page in a new browser context, which is closed after the test. */
export const visit = async (url: string, { viewport, colorScheme }: Look = desktop, timezoneId = 'Europe/Berlin') => {
  browser ??= chromium.launch({ executablePath: requireProgram('chromium'), args });
  const context = await (
    await browser
  ).newContext({
    baseURL: url,
    viewport,
    colorScheme,
    reducedMotion: 'reduce',
    locale: 'en-GB',
    timezoneId,
  });
  context.setDefaultTimeout(timeout);
  const page = await context.newPage();
  const complaints: string[] = [];
  watch(page, complaints);
  logFailedScripts(page);
  return { page, complaints };
};

export type Visit = Awaited<ReturnType<typeof visit>>;

/** Opens a page of the shared shop before each test of a suite. The object changes with each test. */
export const visitEachTime = () => {
  const seen = {} as Visit & { readonly url: string };
  before(async function () {
    skipWithoutBrowser(this);
    await theShop();
  });
  beforeEach(async () => {
    const { url } = await theShop();
    Object.assign(seen, await visit(url), { url });
  });
  afterEach(() => expect(seen.complaints).toEqual([]));
  return seen;
};

/** Opens a page as a development account. It skips the sign-in page, which the tests of sessions cover. */
export const signIn = async (page: Page, account = 'demo', path = '/'): Promise<void> => {
  await expect(
    await page.request.post('/auth/sign-in', { data: { name: account }, headers: { 'Sec-Fetch-Site': 'same-origin' } }),
  ).toBeOK();
  await page.goto(path);
  await page.getByRole('button', { name: `Account of ${account}` }).waitFor();
};

afterEach('close the pages', async () => {
  for (const context of (await browser)?.contexts() ?? []) await context.close();
});

after('close the browser', async () => {
  await (await browser)?.close();
});
