import { post } from '../support/api.js';
import { confirmByName, expect, follow, row, screenshot, submit, test } from '../support/fixtures.js';

const numbered = (count) => ({
  records: Array.from({ length: count }, (_, i) => ({ key: `key-${i}.`, value: `value-${i}.`, headers: [{ name: 'n', value: `h${i}.` }] })),
});

test('create, produce to, search, tail, configure and delete a topic', async ({ page, cluster, logIn }) => {
  const dialog = page.getByRole('dialog');
  const values = page.locator('td.value');
  await logIn('/topics');
  await submit(page, {}, 'Create topic');
  await submit(dialog, { Name: 'browsed.json', Partitions: '1' }, 'Create');
  await expect(page.getByText('No records found')).toBeVisible();

  await submit(page, {}, 'Produce record');
  await dialog.getByLabel('Value format').selectOption('MessagePack');
  await submit(dialog, { Key: 'first', Value: '{"a":' }, 'Produce');
  await expect(dialog.getByRole('alert')).toContainText('The value is not valid JSON');
  await submit(dialog, { Value: '{"a":1}' }, 'Produce');

  // Unlike a click, a key press does not wait until the dialog has released the focus.
  await expect(dialog).toBeHidden();
  await row(page, 'first').getByRole('button').press('Enter');
  const value = page.getByRole('group', { name: 'Value' });
  await expect(value.locator('pre')).toHaveText('{ "a": 1 }');
  await page.reload();
  await submit(value, {}, 'Hex');
  await expect(value).toContainText('81 A1 61 01');

  await post(cluster, 'topics/browsed.json/records', numbered(60));
  await submit(page, { From: '10' }, 'Search');
  await expect(values.first()).toHaveText('value-9.');
  await submit(page, {}, 'Next page');
  await expect(values).toHaveText(['value-59.']);
  await submit(page, { From: 'yesterday' }, 'Search');
  await expect(page.getByText('From must be')).toBeVisible();
  await submit(page, { From: '-1h', 'Key contains': 'KEY-7.' }, 'Search');
  await expect(values).toHaveText(['value-7.']);
  await submit(page, { From: '', 'Key contains': '', 'Has header': 'n=h3.' }, 'Search');
  await expect(values).toHaveText(['value-3.']);
  await page.goBack();
  await expect(values).toHaveText(['value-7.']);

  await submit(page, { 'Key contains': '', 'Contains text': 'value-1' }, 'Live tail');
  await expect(page.getByText('Waiting for new records')).toBeVisible();
  await post(cluster, 'topics/browsed.json/records', numbered(11));
  await expect(values).toHaveText(['value-10.', 'value-1.']);

  await page.getByRole('main').getByRole('link', { name: 'partitions', exact: true }).click();
  await expect(row(page, 'Broker')).toContainText('72');
  await submit(page, {}, 'Add partitions');
  await submit(dialog, { Partitions: '3' }, 'Grow');
  await expect(page.getByRole('group', { name: 'Partitions' })).toContainText('3');
  await expect(dialog).toBeHidden();
  await submit(page, {}, 'Add partitions');
  await submit(dialog, { Partitions: '4' }, 'Grow');
  await expect(dialog.getByRole('alert')).toContainText('only to a multiple of its 3 partitions');
  await submit(dialog, {}, 'Cancel');

  await page.getByRole('link', { name: 'settings', exact: true }).click();
  await submit(page, {}, 'Edit settings');
  await submit(dialog, { 'retention.time': '3d' }, 'Save');
  await confirmByName(page, 'Change retention', 'browsed.json');
  await expect(page.getByRole('group', { name: 'Retention' })).toContainText('3d');
  await submit(page, {}, 'Delete topic');
  await confirmByName(page, 'Delete topic', 'browsed.json');
  await expect(page).toHaveURL('/topics');
  await expect(() => expect(cluster.cli('topic list')).resolves.not.toContain('browsed.json')).toPass();
});

test('a type is set, listed as text and searched exactly', async ({ page, cluster, logIn }) => {
  const dialog = page.getByRole('dialog');
  const types = page.locator('td.type');
  const markup = '<b>order</b>';
  await post(cluster, 'topics', { name: 'typed', partitions: 1 });
  await post(cluster, 'topics/typed/records', numbered(1));
  await logIn('/topics/view?name=typed');
  await expect(page.locator('td.value')).toHaveCount(1);
  await expect(types).toHaveCount(0);

  await post(cluster, 'topics/typed/records', { records: [{ value: 'longer', type: `${markup}.paid` }] });
  await submit(page, {}, 'Produce record');
  await submit(dialog, { Type: markup, Value: 'from the form' }, 'Produce');
  await expect(dialog).toBeHidden();
  await expect(types).toHaveText([markup, `${markup}.paid`, '']);
  await row(page, 'from the form').getByRole('button').press('Enter');
  await expect(page.locator('dt:text-is("Type") + dd')).toHaveText(markup);
  await screenshot(page, 'typed-records');

  await submit(page, { 'Type is': markup }, 'Search');
  await expect(types).toHaveText([markup]);
  await expect(page.getByRole('link', { name: 'CSV' })).toHaveAttribute('href', /type=%3Cb%3Eorder/);
});

test('the CLI combines a type with a condition, in which `type` is still a header', async ({ cluster }) => {
  await cluster.start();
  await post(cluster, 'topics', { name: 'typed.cli', partitions: 1 });
  await cluster.cli('produce typed.cli --type a', '1\n2\n');
  await cluster.cli('produce typed.cli --header type=a', '3\n');

  expect(await cluster.cli('consume typed.cli --type a --where value>1')).toBe('2\n');
  expect(await cluster.cli("consume typed.cli --where ce_type='a'")).toBe('1\n2\n');
  expect(await cluster.cli("consume typed.cli --where type='a'")).toBe('3\n');
});

test('an offset reset applies what its preview showed', async ({ page, cluster, logIn }) => {
  const group = 'clicks.v2.css';
  const lag = page.getByRole('group', { name: 'Lag', exact: true }).locator('strong');
  await post(cluster, 'topics', { name: 'clicks', partitions: 1 });
  await post(cluster, 'topics/clicks/records', numbered(10));
  await cluster.cli(['consume', 'clicks', '--group', group, '--max', '3']);
  await logIn('/groups');
  await follow(page, group);
  await expect(lag).toHaveText('7');

  await submit(page, {}, 'Reset offsets');
  await submit(page.getByRole('dialog'), { To: 'latest' }, 'Preview');
  await expect(page.getByText('Skips 7 records')).toBeVisible();
  await post(cluster, 'topics/clicks/records', numbered(2));
  await expect(lag).toHaveText('9');
  await submit(page, {}, 'Apply');
  await confirmByName(page, 'Reset offsets', group);
  await expect(lag).toHaveText('2');
});

test('search by a condition, and download the matches', async ({ page, cluster, logIn }) => {
  await post(cluster, 'topics', { name: 'people', partitions: 1 });
  const records = [{ value: '{"name":"M\\u00FCller","age":40}' }, { value: '{"name":"Müller","age":20}' }];
  await post(cluster, 'topics/people/records', { records });
  await logIn('/topics/view?name=people');
  await submit(page, { 'Contains text': 'müller', Where: 'value.age >' }, 'Search');
  await expect(page.getByText('filter must have')).toBeVisible();
  await submit(page, { Where: 'value.age > 30' }, 'Search');
  await expect(page.getByText('1 record shown. 2 searched, 0 left.')).toBeVisible();

  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'CSV' }).click();
  const stream = await (await download).createReadStream();
  expect((await stream.toArray()).join('')).toMatch(/headers\r\n0,0,.*""age"":40.*\r\n$/);
});
