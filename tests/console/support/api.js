import { expect } from '@playwright/test';

/** Posts to the HTTP API as the admin, which is quicker than starting the CLI. */
export async function post(cluster, path, body) {
  const authorization = `Basic ${btoa(`admin:${cluster.password}`)}`;
  const response = await fetch(`${cluster.url()}/api/v1/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...(cluster.password && { authorization }) },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  expect(response.ok, text).toBe(true);
  return text && JSON.parse(text);
}
