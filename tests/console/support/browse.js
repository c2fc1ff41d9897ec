// The browser of `benchmarks/run console`. Opens each address on standard input,
// and prints the milliseconds until its data is shown.
import { createInterface } from 'node:readline';
import { chromium } from '@playwright/test';
import config from '../playwright.config.js';

const browser = await chromium.launch(config.use.launchOptions);
const page = await browser.newPage({ viewport: config.use.viewport });
for await (const url of createInterface({ input: process.stdin })) {
  await page.goto(url);
  const shownAt = await page.waitForFunction(() => (location.href === 'about:blank' || document.querySelector('[data-loaded]')) && performance.now());
  console.log(`${await shownAt.jsonValue()}`);
}

await browser.close();
