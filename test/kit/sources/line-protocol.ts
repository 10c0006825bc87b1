/** Sends readings to a source of the kind `influx` on this machine. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

export interface InfluxSource {
  readonly port: number;
  readonly token: string;
}

/**
 * Repeats the request until the source has acknowledged it. The times in `body` are in seconds.
 * With `maySetAside`, the source may store only some of the readings.
 */
export async function sendLines({ port, token }: InfluxSource, body: string, { maySetAside = false } = {}): Promise<void> {
  const sent = { method: 'POST', headers: { authorization: `Token ${token}` }, body };
  for (const end = performance.now() + 600_000; performance.now() < end; await delay(100)) {
    const response = await fetch(`http://127.0.0.1:${port}/api/v2/write?precision=s`, sent).catch(() => undefined); // its program is down
    if (response?.status === 204) return;
    if (maySetAside && response?.status === 400 && (await response.text()).includes('partial write')) return;
    assert(response === undefined || response.status === 503, `the source answered ${response?.status}`);
  }
  assert.fail('Waited in vain until the source takes the readings.');
}

/** Begins a request, and returns the function that finishes it. That gives the status, or the error if the connection has broken. */
export async function slowWrite({ port, token }: InfluxSource): Promise<(body: string) => Promise<unknown>> {
  const headers = { authorization: `Token ${token}`, expect: '100-continue' };
  const writing = request(`http://127.0.0.1:${port}/api/v2/write?precision=s`, { method: 'POST', headers, agent: false });
  const status = once(writing, 'response').then(([response]) => response.resume().statusCode, String);
  await once(writing, 'continue');
  return (body) => {
    writing.end(body);
    return status;
  };
}
