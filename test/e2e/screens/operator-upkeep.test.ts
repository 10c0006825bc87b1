/** Tests what an operator needs to leave a network alone: quotas, scheduled backups, a webhook, and the name of a part that is down. */
import { test } from 'vitest';
import { findingOf, problems } from '../../../core/network/health/problems.ts';
import type { ScheduleView } from '../../../core/platform/operations/unattended.ts';
import { HOUR_MS } from '../kit/feed-views.ts';
import { health, withoutGroups } from '../kit/network-views.ts';
import { show } from '../kit/recorded.ts';
import { checkAt, confirm, expectCalls } from '../kit/recorded-steps.ts';
import { nowMs, recorded } from '../kit/recording.ts';

const storage = recorded('owner', 'ownNetwork.proxies', {});
const withFirstQuota = (totalBytesMax: number) => storage.map((node) => (node.index === 1 ? { ...node, totalBytesMax } : node));

test('the operator changes a quota, and frees the storage of a revoked member', async () => {
  const usage = recorded('owner', 'ownNetwork.memberUsage', {}).map((member) => ({ ...member, isRevoked: member.name === 'Ada' }));
  const screen = await show('/proxy', {
    responses: { 'ownNetwork.setQuotas': {}, 'ownNetwork.memberUsage': usage, 'ownNetwork.freeStorage': { pseudonyms: 5, waiting: 0 } },
  });
  await screen.sees('Storage node 4');
  await screen.press('Change quotas…');
  await screen.check('operator-quotas');
  await screen.window.getByRole('textbox', { name: 'Total quota' }).fill('2');
  await confirm(screen, 'Save');
  await expectCalls(screen, 'ownNetwork.setQuotas', { nodes: [1], quotas: { totalBytesMax: 2e9, ownerBytesMax: 64 * 2 ** 30 } });
  await screen.respond({ 'ownNetwork.proxies': withFirstQuota(2e9) });
  await screen.sees(/^2 GB$/);

  await screen.press('Free storage…');
  await screen.check('operator-free-storage');
  await confirm(screen, 'Delete the data');
  await expectCalls(screen, 'ownNetwork.freeStorage', {});
  await screen.respond({ 'ownNetwork.memberUsage': usage.map((member) => ({ ...member, isFreed: member.isRevoked })) });
  await checkAt(screen, 'operator-member-usage', 'Only what buyers may fetch is kept');
});

test('the Overview reports a storage node that answers but is full, and sets a webhook', async () => {
  const webhook = { host: 'hooks.example.org', waiting: 0, failure: null };
  const findings = [findingOf(problems.storageBlocked('quota', storage[0]?.url ?? ''), 'warning'), ...health.findings];
  const screen = await show('/overview', {
    responses: {
      'ownNetwork.health': { ...health, spare: { ...health.spare, storage: 0 }, findings },
      'ownNetwork.proxies': withFirstQuota(100_000),
      'ownNetwork.changeWebhook': webhook,
    },
  });
  await screen.sees('Network is working, but needs attention');
  await screen.sees('has used up its quota. Raise the quota');
  await screen.sees('If one more storage node fails, nobody can make an offer.');
  await screen.check('operator-storage-full');
  await screen.press('Set a webhook…');
  await expectCalls(screen, 'ownNetwork.changeWebhook', { action: 'set' });
  await screen.respond({ 'ownNetwork.webhook': webhook });
  await checkAt(screen, 'operator-webhook', 'The webhook is at hooks.example.org.');
});

test('the operator sees which part is down and what failed in the last day, and schedules backups', async () => {
  const hours = (from: number, to: number) => ({ fromMs: nowMs - from * HOUR_MS, toMs: nowMs - to * HOUR_MS, down: [] });
  const spans = [hours(20, 9), hours(6, 1), { ...hours(1, 0), down: [{ kind: 'validator' as const, number: 2 }] }];
  const screen = await show('/overview', {
    responses: { ...withoutGroups(2), 'ownNetwork.lastDay': { nowMs, spans }, 'ownNetwork.setSchedule': { saved: true } },
  });
  await screen.sees('Down: Validator group 2');
  await screen.press('Schedule backups…');
  await screen.check('operator-schedule');
  await confirm(screen, 'Choose folder…');
  await expectCalls(screen, 'ownNetwork.setSchedule', { everyHours: 24, keep: 7 });
  const times = { lastAtMs: nowMs, nextAtMs: nowMs + 24 * HOUR_MS, isOverdue: false };
  const schedule: ScheduleView = { everyHours: 24, keep: 7, folder: '/home/ada/backups', kept: 1, ...times, failure: null };
  await screen.respond({ 'ownNetwork.schedule': schedule });
  await screen.sees('1 of 7');
  await checkAt(screen, 'operator-part-down', 'Every 24 hours');
  await screen.sees('Validator group 2: down for 60 minutes');
  await checkAt(screen, 'operator-last-day', 'Network or app: down for 180 minutes');
});
