import { test as base, expect } from '@playwright/test';
import { DemoCluster, GatewayCluster, SecureCluster, SourceCluster } from './cluster.js';

export { expect };

const WORKER = { scope: 'worker', timeout: 180_000 };
const link = (scope, name) => scope.getByRole('link', { name, exact: true });

export const test = base.extend({
  /** Shared by all tests, so each uses its own names. */
  cluster: [async ({}, use) => {
    const cluster = new SecureCluster(0);
    await cluster.start();
    await expect(() => cluster.cli('user list')).toPass({ timeout: 60_000 });
    await use(cluster);
    await cluster.stop();
  }, WORKER],

  demo: async ({}, use) => {
    const demo = new DemoCluster(30);
    await demo.start();
    await use(demo);
    await demo.stop();
  },

  source: async ({}, use) => {
    const source = new SourceCluster(30);
    await source.start();
    await use(source);
    await source.stop();
  },

  gateways: async ({}, use) => {
    const gateways = new GatewayCluster(30);
    await gateways.start();
    await use(gateways);
    await gateways.stop();
  },

  baseURL: `http://127.0.0.1:${Number(process.env.PORT_BASE ?? 19400) + 2}`,

  /** Fails the test on a script error, a script dialog, a CSP violation or a request to another origin. */
  page: async ({ page }, use) => {
    const problems = [];
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('dialog', (dialog) => problems.push(`dialog: ${dialog.message()}`));
    page.on('console', (message) => /Content.Security.Policy|unhandled exception/i.test(message.text()) && problems.push(message.text()));
    let host;
    const checkHost = (url) => new URL(url).host === host || problems.push(`request to ${url}`);
    page.on('websocket', (socket) => checkHost(socket.url()));
    page.on('request', (request) => (request.isNavigationRequest() ? (host = new URL(request.url()).host) : checkHost(request.url())));
    await use(page);
    expect(problems).toEqual([]);
  },

  /** Opens a page of `cluster` through the login form. Afterwards `page.goto` takes paths. */
  logIn: async ({ page, cluster }, use) => {
    await cluster.start();
    await use(async (path = '/', user = 'admin', broker = 1) => {
      await page.goto(cluster.url(broker) + path);
      await submit(page, { User: user, Password: cluster.password }, 'Log in');
      await expect(page.getByRole('button', { name: `Log out ${user}` })).toBeVisible();
    });
  },
});

/** Waits for a page. After a click, the old one stays until the broker has answered, and locators still match in it. */
export const expectPage = (page, title) => expect(page.getByRole('heading', { level: 1 })).toHaveText(title);

/** Opens a page of the main navigation. */
export async function openSection(page, name) {
  await link(page.getByRole('navigation', { name: 'Main' }), name).click();
  await expectPage(page, name);
}

/** Opens the page of a resource through its link. */
export async function follow(page, name) {
  await link(page.getByRole('main'), name).click();
  await expectPage(page, name);
}

/** Fills fields by label and clicks a button. */
export async function submit(scope, fields, button) {
  const inputs = Object.entries(fields).map(([label, value]) => [scope.getByLabel(label, { exact: true }), value]);

  await expect(async () => {
    for (const [input, value] of inputs) {
      await fillOnly(input, value);
    }

    expect(await Promise.all(inputs.map(([input]) => input.inputValue()))).toEqual(Object.values(fields));
  }).toPass({ timeout: 45_000 });
  await scope.getByRole('button', { name: button, exact: true }).click();
}

/** A dialog that has just opened moves the focus. Text that would then go to another field is dropped. */
async function fillOnly(input, value) {
  const guard = await input.evaluateHandle((field) => {
    const page = field.ownerDocument;
    const drop = (event) => event.target === field || event.preventDefault();
    page.addEventListener('beforeinput', drop, true);
    return { end: () => page.removeEventListener('beforeinput', drop, true) };
  });
  try {
    await input.fill(value);
  } finally {
    await guard.evaluate((one) => one.end());
  }
}

export async function confirmByName(page, action, name) {
  const dialog = page.getByRole('dialog').last();
  await expect(dialog.getByRole('button', { name: action })).toBeDisabled();
  await submit(dialog, { Name: name }, action);
}

export const PHONE = { width: 390, height: 844 };

/**
 * Asserts that the page does not scroll sideways on a phone. With SCREENSHOTS set to a directory, also saves the page
 * there: at desktop width in both themes, and at phone width.
 */
export async function screenshot(page, name) {
  const folder = process.env.SCREENSHOTS;
  const save = (suffix, fullPage) =>
    page.screenshot({ path: `${folder}/${name}-${suffix}.png`, animations: 'disabled', fullPage });
  for (const colorScheme of folder ? ['dark', 'light'] : []) {
    await page.emulateMedia({ colorScheme });
    await save(colorScheme, false);
  }

  const desktop = page.viewportSize();
  await page.setViewportSize(PHONE);
  const measure = () => page.evaluate(() => document.documentElement.scrollWidth);
  await expect.poll(measure, { message: `${name} fits a phone`, timeout: 10_000 }).toBeLessThanOrEqual(PHONE.width);
  if (folder) {
    await save('phone', true);
  }

  await page.setViewportSize(desktop);
}

export const row = (page, text) => page.getByRole('row').filter({ hasText: text });
