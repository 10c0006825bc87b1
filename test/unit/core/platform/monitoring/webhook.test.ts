/** Posts to a real server on a loopback port. Pauses end only when a test says so. */
import { inspect } from 'node:util';
import { expect, test, vi } from 'vitest';
import { type HealthChange, WAITING_MAX, Webhook } from '../../../../../core/platform/monitoring/webhook.ts';
import { CHANGES_PER_POST, webhookBody } from '../../../../../core/platform/monitoring/webhook-body.ts';
import { manualWorld } from '../../../../kit/runner/manual-world.ts';
import { MemoryDocuments } from '../../../../kit/services/services-scene.ts';
import { startWebhookServer, webhookToken } from '../../../../kit/services/webhook-server.ts';

const changeOf = (name: string): HealthChange => ({ kind: 'feed', name, state: 'late', cause: 'silent', why: 'No data.', remedy: 'Look.' });

function open(documents = new MemoryDocuments()) {
  let nowMs = Date.UTC(2030, 0, 1, 8);
  const clock = { nowMs: () => nowMs };
  const { root, endPauses, pauses } = manualWorld(clock);
  const faults: unknown[] = [];
  const webhook = new Webhook({ documents, clock, scheduler: root, sender: () => 'Alder', onFault: (error) => faults.push(error) });
  webhook.begin();
  const pass = (ms: number) => {
    nowMs += ms;
    return endPauses(ms);
  };
  return { webhook, documents, faults, pauses, pass, retry: () => endPauses(60_000) };
}

async function connected() {
  const hook = await startWebhookServer();
  const opened = open();
  expect(await opened.webhook.change({ action: 'set', url: ` ${hook.url}\n` })).toEqual({ host: hook.host, waiting: 0, failure: null });
  expect(hook.posts.splice(0)).toMatchObject([{ changes: [{ cause: 'test' }] }]);
  return { hook, ...opened };
}

test('keeps refused changes over a restart, and posts each once and in order', async () => {
  const { hook, webhook, documents, retry } = await connected();
  hook.status = 503;
  await webhook.post([...'abcd'].map(changeOf));
  await retry();
  expect(await webhook.view()).toMatchObject({ waiting: 4, failure: { code: 'WEBHOOK_FAILED' } });
  hook.status = 200;
  await open(documents).retry();
  await open(documents).retry();
  expect(hook.changes().map(({ name }) => name)).toEqual([...'abcd']);
  expect(hook.posts[1]?.text).toBe('Vouchsafe, Alder\n2030-01-01 08:00 UTC, LATE, feed "d": No data. Look.');
});

test.for([
  ['120', 120_000],
  ['999999', 900_000],
  ['Fri, 01 Jan 2100 00:00:00 GMT', 900_000],
  ['soon', 2000],
] as const)('waits as "Retry-After: %s" asks, up to a quarter of an hour', async ([header, pauseMs]) => {
  const { hook, webhook, pauses, pass } = await connected();
  Object.assign(hook, { status: 429, headers: { 'retry-after': header } });
  await webhook.post([changeOf('a')]);
  await pass(0);
  expect(pauses()).toEqual([pauseMs]);
  hook.status = 200;
  await pass(pauseMs);
  expect(hook.changes()).toMatchObject([{ name: 'a' }]);
});

test.for(['stay allowed', 'are turned off', 'were allowed for another URL'])('posts a waiting alarm whose readings %s', async (what) => {
  const { hook, webhook, retry } = await connected();
  const alarm = { displayName: 'press1', column: 'heat' };
  await webhook.allowValues(true);
  hook.status = 503;
  await webhook.post([{ ...changeOf('a'), why: 'It reached 149.5.', alarms: [{ ...alarm, value: 149.5, limit: 110, unit: 'Cel' }] }]);
  await retry();
  const recipient = what === 'were allowed for another URL' ? await startWebhookServer() : hook;
  if (recipient !== hook) await webhook.change({ action: 'set', url: recipient.url });
  if (what === 'are turned off') await webhook.allowValues(false);
  hook.status = 200;
  await retry();
  expect(recipient.changes().at(-1)).toMatchObject({ name: 'a', alarms: [alarm] });
  expect(/149\.5|"limit"/.test(JSON.stringify(recipient.posts))).toBe(what === 'stay allowed');
});

test('a new change does not shorten the pause that the service asks for, but a new URL does', async () => {
  const { hook, webhook, pass } = await connected();
  Object.assign(hook, { status: 503, headers: { 'retry-after': '300' }, requests: 0 });
  for (const name of 'ab') {
    await webhook.post([changeOf(name)]);
    await pass(0);
  }
  expect(hook.requests).toBe(1);
  expect(await webhook.view()).toMatchObject({ waiting: 2, failure: { code: 'WEBHOOK_FAILED' } });
  const other = await startWebhookServer();
  await webhook.change({ action: 'set', url: other.url });
  await pass(0);
  expect(other.changes()).toMatchObject([{ cause: 'test' }, { name: 'a' }, { name: 'b' }]);
});

test('drops the oldest of too many changes, and says so', async () => {
  const { hook, webhook, retry } = await connected();
  hook.status = 429;
  await webhook.post(Array.from({ length: 10 * WAITING_MAX }, (_, position) => changeOf(`${position}`)));
  await retry();
  hook.status = 200;
  while ((await webhook.view()).waiting > 0) await retry();
  expect(hook.changes()).toHaveLength(WAITING_MAX + 1);
  expect(hook.changes().slice(0, 2)).toMatchObject([{ cause: 'dropped', why: expect.stringContaining('900') }, { name: '900' }]);
});

test('skips a change that is always refused, says so in the chat and the log, and posts the others in order', async () => {
  const { hook, webhook, faults, retry } = await connected();
  hook.statusFor = (text) => (text.includes('DROP TABLE') ? 403 : undefined);
  await webhook.post(['a', 'DROP TABLE', 'b', 'c'].map(changeOf));
  while ((await webhook.view()).waiting > 0) await retry();
  expect(hook.changes()).toMatchObject([{ name: 'a' }, { cause: 'refused' }, { name: 'b' }, { name: 'c' }]);
  expect(faults.at(-1)).toMatchObject({ code: 'WEBHOOK_REFUSED', text: { what: expect.stringContaining('"DROP TABLE": No data.') } });
});

test.each([400, 503, 0])('loses no change while the webhook answers everything with the status %i', async (status) => {
  const { hook, webhook, retry } = await connected();
  hook.status = status;
  await webhook.post([...'ab'].map(changeOf));
  while (hook.requests < 5) await retry();
  expect(await webhook.view()).toMatchObject({ waiting: 2, failure: { code: 'WEBHOOK_FAILED' } });
  hook.status = 200;
  while ((await webhook.view()).waiting > 0) await retry();
  expect(hook.changes()).toMatchObject([{ name: 'a' }, { name: 'b' }]);
});

test.each([200, 429])('keeps a change if the webhook accepts the note, and then answers with the status %i', async (status) => {
  const { hook, webhook, retry } = await connected();
  const statuses = [400, 400, 400, 200, status];
  hook.statusFor = () => statuses.shift();
  await webhook.post([changeOf('a')]);
  while ((await webhook.view()).waiting > 0) await retry();
  expect(hook.changes()).toMatchObject([{ cause: 'refused' }, { name: 'a' }]);
});

test('posts although the disk is full', async () => {
  const { hook, webhook, documents, faults, retry } = await connected();
  vi.spyOn(documents, 'save').mockRejectedValue(new Error('ENOSPC'));
  await webhook.post([changeOf('a')]);
  await retry();
  expect(hook.changes()).toMatchObject([{ name: 'a' }]);
  expect(faults).not.toEqual([]);
});

test.each([307, 404, 500, 0])('keeps the earlier webhook after the status %i, asks once, and hides the URL', async (status) => {
  const { hook, webhook } = await connected();
  const other = await startWebhookServer();
  other.status = status;
  const error = await webhook.change({ action: 'set', url: other.url }).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: 'WEBHOOK_FAILED' });
  expect(inspect(error, { depth: 9 })).not.toContain(webhookToken);
  expect(other.requests).toBe(1);
  expect(await webhook.view()).toMatchObject({ host: hook.host });
});

test('refuses what is no usable URL', async () => {
  const { host } = await startWebhookServer();
  for (const url of ['', host, `ftp://${host}/`, `http://ada:secret@${host}/`])
    await expect(open().webhook.change({ action: 'set', url })).rejects.toMatchObject({ code: 'WEBHOOK_URL_INVALID' });
});

test('stores and posts nothing after its removal', async () => {
  const { hook, webhook, documents, retry } = await connected();
  await webhook.change({ action: 'remove' });
  await webhook.post([changeOf('a')]);
  await retry();
  expect([hook.posts, await documents.list('')]).toEqual([[], []]);
  await expect(webhook.change({ action: 'test' })).rejects.toMatchObject({ code: 'WEBHOOK_MISSING' });
});

test.each([
  ['hooks.slack.com', 'text sender changes'],
  ['discord.com', 'content'],
  ['chat.googleapis.com', 'text'],
  ['prod-1.westeurope.logic.azure.com', 'type attachments'],
])('builds a short body for %s, in which a name mentions nobody', (host, fields) => {
  const change = { ...changeOf(`<!channel> @all [a](b)\n${'x'.repeat(3000)}`), time: '2030-01-01T08:00:00.000Z' };
  const body: { text?: string; content?: string } = webhookBody(`https://${host}/`, 'A'.repeat(300), Array(CHANGES_PER_POST).fill(change));
  expect(Object.keys(body).join(' ')).toBe(fields);
  expect(body.text ?? body.content ?? JSON.stringify(body)).not.toMatch(/[<@]|\]\(/);
  expect((body.text ?? body.content ?? '').length).toBeLessThan(2000);
});

test('breaks the character references in a name, and keeps any other ampersand', () => {
  const change = { ...changeOf('&#64;channel &#x40;all &commat;here &&#64;ada R&D'), time: '2030-01-01T08:00:00.000Z' };
  expect(webhookBody('https://chat.example/', '&#64;all', [change])).toMatchObject({
    text: 'Vouchsafe, & #64;all\n2030-01-01 08:00 UTC, LATE, feed "& #64;channel & #x40;all & commat;here && #64;ada R&D": No data. Look.',
    changes: [change],
  });
});
