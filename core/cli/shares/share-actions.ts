/**
 * Implements `vouchsafe share add|save|list|confirm|end` for the owner of a *share*, which gives data to one chosen partner.
 * The data is a dataset, or the continuous readings of a machine (a feed or a source).
 * The owner sends an invitation file, and confirms the partner before anything is delivered.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Hex } from '../../base/bytes.ts';
import { DAY_SECONDS } from '../../base/durations.ts';
import { english, verbatim } from '../../base/sentence.ts';
import { typedHexDigits } from '../../base/typed-text.ts';
import { Zone } from '../../dataset/import/time/zones.ts';
import { invitationIn } from '../../features/listings/rules/invitation.ts';
import type { ShareChoice } from '../../features/shares/operations/shares.ts';
import { findShare } from '../../features/shares/rules/lookup.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { findColumnPosition, parseInterval } from '../datasets/cut-action.ts';
import { currentId } from '../datasets/dataset-actions.ts';
import { settleZone, type ZoneOptions } from '../datasets/dataset-zone.ts';
import { durationArgument, nameArgument, parseColumns } from '../feeds/feed-options.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, endArgument, idByPrefix, parseCoins, requireZone, timeArgument, zoneArgument } from '../input/arguments.ts';
import { warnOfAddress } from '../network/address-warning.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, print, warn } from '../output/output.ts';
import { printProgress } from '../output/progress.ts';
import { type ExtrasOptions, parseExtras } from './invitation-extras.ts';
import { dataLines, indented, limitLines, printInvitation, printShare } from './share-output.ts';
import { confirmWithDecision, type SinceBackupOption } from './since-backup.ts';

interface AddOptions
  extends ExtrasOptions,
    ZoneOptions,
    Partial<Record<'out' | 'title' | 'from' | 'until' | 'price' | 'period' | 'every' | 'take', string>> {
  readonly with: string;
  readonly columns?: readonly string[];
  readonly past?: boolean;
  readonly original?: boolean;
  readonly ranges?: boolean;
  readonly publicConditions?: boolean;
  readonly dryRun?: boolean;
}

/** Resolves `--out`. It refuses to overwrite a file that is not an invitation. */
export async function invitationPath(out: string | undefined): Promise<string> {
  if (!out) throw argumentInvalid('name the invitation to write, such as --out maker.vouchsafe-share');
  if (existsSync(out) && invitationIn(await textFile(out, verbatim('the file for --out'))) === null)
    throw argumentInvalid(`the file ${out} exists, and is not an invitation; choose another name for --out`);
  return resolve(out);
}

export async function add(data: string, options: AddOptions): Promise<void> {
  const partner = nameArgument(options.with);
  const path = options.dryRun ? undefined : await invitationPath(options.out);
  const withExtras = await parseExtras(options);
  await withMember(options, async (call) => {
    const choice = await parseShareChoice(call, data, options);
    const plan = await call('share.plan', choice);
    addResult('share add', plan);
    warn(...plan.warnings.map(english));
    print(`Columns: ${plan.columns.join(', ')}`, ...plan.becomesPublic.map(english), ...limitLines(plan), '');
    if (path === undefined) {
      if (plan.needsConsent !== null) warn(`${english(plan.needsConsent)} To agree, add --public-conditions.`);
      return print(...dataLines(plan), 'Nothing was shared.');
    }
    await warnOfAddress(options.home);
    const saved = await withExtras(call, partner, (extras) =>
      call('share.add', { ...choice, with: partner, path, ...extras }, { onProgress: printProgress }),
    );
    reportSaved(saved, options.home);
    await warnOfEarlier(call, saved, options.home);
  });
}

/** Warns of other running shares of the same data with the same partner. The user may believe that the new share replaces them. */
async function warnOfEarlier(call: Call, added: ResponseOf<'share.save'>, home: string): Promise<void> {
  for (const { shareId, with: partner, datasetId, title, state } of await call('share.list', {})) {
    if (shareId === added.shareId || partner !== added.with || datasetId !== added.datasetId || ['ending', 'ended'].includes(state))
      continue;
    warn(`Your other share of "${title}" with ${partner} goes on unchanged. To end it, run: ${command(`share end ${shareId}`, home)}`);
  }
}

async function parseShareChoice(call: Call, data: string, options: AddOptions): Promise<ShareChoice> {
  const { from, until, price, period, original, ranges, publicConditions } = options;
  const { zone: zoneName, ...subject } = await findSharedData(call, data, options);
  const zone =
    options.zone === undefined ? ((zoneName === null ? null : Zone.named(zoneName)) ?? undefined) : zoneArgument(options.zone, '--zone');
  if (zone === undefined) requireZone({ '--from': from, '--until': until }, 'add, for example, --zone Europe/Berlin or --zone UTC');
  if (options.past && subject.datasetId !== undefined) throw argumentInvalid('--past is only for a feed or source');
  return {
    ...subject,
    title: options.title === undefined ? undefined : nameArgument(options.title),
    fromMs: from === undefined ? (options.past ? 0 : undefined) : timeArgument(from, '--from', 'start', zone).atMs,
    untilMs: until === undefined ? undefined : endArgument(until, '--until', zone),
    price: price === undefined ? undefined : String(parseCoins(price, '--price')),
    periodSeconds: period === undefined ? undefined : durationArgument(period, '--period'),
    every: parseInterval(options),
    original,
    ranges,
    publicConditions,
  };
}

/** Finds the feed, source or dataset that `data` names. `zone` is its time zone, if it has one. */
async function findSharedData(call: Call, data: string, options: AddOptions): Promise<ShareChoice & { readonly zone: string | null }> {
  const { columns, period, every, home } = options;
  const feeds = (await call('feed.list', {})).filter(({ state }) => state !== 'ended');
  const feed = feeds.find(({ name, listingId }) => [name, listingId].includes(data));
  const hasSourceOptions = (columns ?? period ?? every) !== undefined;
  if (feed !== undefined && !hasSourceOptions)
    return { feed: feed.name, zone: feed.cadence.zone ?? (feed.cadence.periodSeconds === DAY_SECONDS ? 'UTC' : null) };
  const source = (await call('source.list', {})).find(({ name }) => [name, `source:${name}`].includes(data))?.name;
  // Refuse these options for a feed, unless sharing a source has created that feed.
  // Such a feed has the source's name, and the same command must work a second time.
  if (feed !== undefined && !(feed.partnersOnly && feed.source === source))
    throw argumentInvalid(`the columns, period and rows of a feed are fixed; to choose others, share source:${feed.source}`);
  if (source !== undefined) return { source, series: columns && (await parseColumns(call, source, columns)), zone: null };
  const digits = typedHexDigits(data);
  if (digits === null) throw argumentInvalid(`"${data}" is neither the id of a dataset, nor the name of a feed or source`);
  if (digits.length < 64) {
    const ids = async () => [...(await call('dataset.stored', {})).map((each) => each.datasetId), ...feeds.map((each) => each.listingId)];
    return findSharedData(call, await idByPrefix(digits, 'dataset or feed', ids), options);
  }
  const datasetId = await currentId(call, `0x${digits}`, home);
  if (!options.dryRun) await settleZone(call, datasetId, options);
  const dataset = await call('dataset.get', { datasetId });
  if (options.dryRun && dataset.isZoneUnknown)
    throw argumentInvalid('the time zone of this dataset is unknown, and --dry-run does not set it; leave out --dry-run, and add --zone');
  return {
    datasetId,
    columns: columns?.map((name) => findColumnPosition(dataset.columns, name, '--columns')),
    zone: dataset.zone ?? 'UTC',
  };
}

function reportSaved(saved: ResponseOf<'share.save'>, home: string): void {
  const { path, networkCode } = saved;
  const mail = [saved.mail.subject, ...saved.mail.body].map(english);
  addResult('share save', { ...saved, side: 'owner', mail });
  print(`Send ${path} to your partner, for example with this mail:`, ...indented(mail));
  print(`If your partner is new to the network, they will call you to ask for the network's code: ${networkCode}`, '');
  printShare(saved, home);
  print(`To stop sharing at any time, run: ${command(`share end ${saved.shareId}`, home)}`);
}

async function findOwnShare(call: Call, idOrName: string) {
  return findShare(await call('share.list', {}), idOrName, ({ shareId, with: label, state }) => {
    return { shareId: shareId as Hex, label, isEnded: state === 'ending' || state === 'ended' };
  });
}

export async function save(typed: string, options: ExtrasOptions & { readonly out: string }): Promise<void> {
  const asked = { shareId: nameArgument(typed), path: await invitationPath(options.out) };
  const withExtras = await parseExtras(options);
  await withMember(options, async (call) => {
    await warnOfAddress(options.home);
    const share = await findOwnShare(call, asked.shareId);
    // Fall back to the id, because a restored share has lost its partner's name.
    const partner = share.with || share.shareId;
    reportSaved(await withExtras(call, partner, (extras) => call('share.save', { ...asked, ...extras })), options.home);
  });
}

export function list(options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const shares = await call('share.list', {});
    const invitations = await call('invitation.list', {});
    // In JSON, own shares have the fields of `share confirm`, and received ones those of `share accept`.
    const owned = shares.map((share) => ({ ...share, side: 'owner' as const }));
    addEntries('share confirm', owned);
    const received = invitations.map((invitation) => ({ ...invitation, side: 'partner' as const }));
    addEntries('share accept', received);
    if (shares.length + invitations.length === 0) print('No share yet. Begin with share add, or with share accept.');
    for (const share of shares) printShare(share, options.home);
    for (const invitation of invitations) printInvitation(invitation, options.home);
  });
}

export async function confirm(
  typed: string,
  options: HomeOptions & SinceBackupOption & { code?: string; name?: string; again?: boolean },
): Promise<void> {
  const { code, name, again, home } = options;
  if (!(code || name || again)) throw argumentInvalid("name your partner with --code, or with --name and the partner's confirmed name");
  const share = await withMember(options, async (call) => {
    const found = await findOwnShare(call, nameArgument(typed));
    const request = { shareId: found.shareId, code, name, again };
    return confirmWithDecision([found], options, (sinceBackup) => call('share.confirm', { ...request, sinceBackup }));
  });
  addResult('share confirm', { ...share, side: 'owner' });
  printShare(share, home);
}

export async function end(typed: string, options: HomeOptions): Promise<void> {
  const share = await withMember(options, (call) => call('share.end', { shareId: nameArgument(typed) }));
  addResult('share end', { ...share, side: 'owner' });
  printShare(share, options.home);
  print('You cannot take back data that was already delivered. Your partner sees that the share has ended the next time they are online.');
}
