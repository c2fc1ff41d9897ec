import { expect, expectPage, row, screenshot, test } from '../support/fixtures.js';

const TWO_HOURS_MS = 7_200_000;
const WARNING_EXIT_CODE = 3;

test('the overview shows what doctor finds, with names as text', async ({ page, cluster, logIn }) => {
  const queue = '<b>late</b> mail';
  const record = { value: 'letter', timestamp: new Date(Date.now() - TWO_HOURS_MS).toISOString() };
  await cluster.cli(['queue', 'create', queue]);
  await cluster.cli(['produce', queue, '--format', 'json'], JSON.stringify(record));
  await cluster.cli(['queue', 'pause', queue]);
  await logIn('/');

  const problem = row(page, `Queue ${queue} is paused`);
  await expect(problem).toContainText('Warning');
  await expect(problem).toContainText('1 record waiting');
  await screenshot(page, 'overview-finding');
  const doctor = await cluster.cli('doctor --timeout 1m -o json').catch((failure) => failure);
  expect(doctor.code).toBe(WARNING_EXIT_CODE);
  const finding = JSON.parse(doctor.stdout).findings.find(({ summary }) => summary.includes(queue));
  await expect(problem).toContainText(finding.advice);
  await expect(problem).toContainText(finding.command);

  await problem.getByRole('link').click();
  await expectPage(page, queue);
  await page.goBack();
  await cluster.cli(finding.command.split(' ').slice(1));
  await expect(row(page, `Queue ${queue} has no consumer`)).toBeVisible();
  await cluster.cli(['queue', 'consume', queue]);
  await expect(row(page, queue)).toHaveCount(0);
});
