import { expect } from '@playwright/test';

/** Posts to the HTTP API as the admin, which is quicker than starting the CLI. */
export async function post(cluster, path, body) {
  const response = await fetch(`${cluster.url()}/api/v1/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Basic ${btoa(`admin:${cluster.password}`)}` },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  expect(response.ok, text).toBe(true);
  return text && JSON.parse(text);
}
