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
  // A page keeps its process and its compiled scripts when it loads another document.
  'ProactivelySwapBrowsingInstance',
  'RenderDocument',
  'SpareRendererForSitePerProcess',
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
  '--disable-software-rasterizer',
  '--disable-site-isolation-trials',
  // The pages live for seconds, so optimising their scripts and collecting their garbage early cost more than they save.
  '--js-flags=--no-maglev --no-turbofan --single-threaded-gc --min-semi-space-size=32',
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

/**
 * For reduced motion, the portal gives every property of every element a very short transition. A change of style then needs many frames
 * to reach the elements that inherit it. The portal sets its own style sheets before the document has loaded, so this one is added last.
 */
const disableTransitions = (): void =>
  document.addEventListener('DOMContentLoaded', () => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('*, *::before, *::after { transition-property: none !important }');
    document.adoptedStyleSheets.push(sheet);
  });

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
  await context.addInitScript(disableTransitions);
  const page = await context.newPage();
  const complaints: string[] = [];
  watch(page, complaints);
  logFailedScripts(page);
  return { page, complaints };
};

export type Visit = Awaited<ReturnType<typeof visit>>;

/** The page of the shared shop. It outlives a test that passes, because the portal loads in a used page at half the cost. */
let kept: (Visit & { readonly url: string }) | undefined;

/** Gives each test of a suite a blank page of the shared shop, without cookies, storage or routes. The object changes with each test. */
export const visitEachTime = () => {
  const seen = {} as Visit & { readonly url: string };
  before(async function () {
    skipWithoutBrowser(this);
    await theShop();
  });
  beforeEach(async () => {
    const { url } = await theShop();
    if (kept?.url !== url) kept = { ...(await visit(url)), url };
    Object.assign(seen, kept);
  });
  afterEach(async function () {
    if (this.currentTest?.isPassed()) await reset(seen.page);
    else kept = undefined;
    expect(seen.complaints.splice(0)).toEqual([]);
  });
  return seen;
};

const reset = async (page: Page): Promise<void> => {
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
  await page.goto('about:blank');
  await page.mouse.move(0, 0);
  await page.context().clearCookies();
  await page.context().clearPermissions();
};

/** Opens a page as a development account. It skips the sign-in page, which the tests of sessions cover. */
export const signIn = async (page: Page, account = 'demo', path = '/'): Promise<void> => {
  await expect(
    await page.request.post('/auth/sign-in', { data: { name: account }, headers: { 'Sec-Fetch-Site': 'same-origin' } }),
  ).toBeOK();
  await page.goto(path);
  await page.getByRole('button', { name: `Account of ${account}` }).waitFor();
};

/** Opens another page of the portal as a link does, which is much cheaper than loading it. `title` must differ from the current page's. */
export const goTo = async (page: Page, path: string, title: string): Promise<void> => {
  await page.evaluate((address) => {
    history.pushState(null, '', address);
    window.dispatchEvent(new PopStateEvent('popstate'));
  }, path);
  await expect(page.locator('h1')).toHaveText(title);
};

/** Lets the next changes at an address reach the server, and loses their answers: without a trace, or behind a proxy's `status`. */
export const loseAnswers = async (page: Page, url: string, { count = 1, status = 0 } = {}): Promise<void> => {
  let lost = 0;
  await page.route(url, async (route) => {
    if (route.request().method() === 'GET' || lost === count) return route.fallback();
    lost += 1;
    await expect(await route.fetch()).toBeOK();
    return status ? route.fulfill({ status, body: '' }) : route.abort();
  });
};

afterEach('close the pages', async () => {
  for (const context of (await browser)?.contexts() ?? []) if (context !== kept?.page.context()) await context.close();
});

after('close the browser', async () => {
  await (await browser)?.close();
});
