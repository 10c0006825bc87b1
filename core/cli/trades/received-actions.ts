/**
 * Implements the commands with which a buyer lists, checks, saves and deletes the data that it has bought: `vouchsafe purchase
 * received|rename|tag|untag|check|origin|save|export|delete` and `vouchsafe request export`.
 */

import { basename, dirname, join, resolve } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { english } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { nameForPeople } from '../../dataset/table/exported.ts';
import { receivedName } from '../../features/listings/operations/listings.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { recordedBy } from '../../platform/operations/confirmed-names.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { exportFormatOf } from '../../platform/tables/export/export-table.ts';
import { notePathOf, onlySigned } from '../../trade/operations/purchases.ts';
import type { RequirementDescriptionView } from '../../trade/operations/requests.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { id32, offerIdArgument } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, print, printMessage, setExitCode } from '../output/output.ts';
import { partyNames } from '../output/party-names.ts';
import { describePrice } from '../output/price-text.ts';
import { describeExtent, describeTerms } from '../requests/catalogue-actions.ts';
import { differences, doubtLines } from './offer-text.ts';
import { requirementLine } from './trade-text.ts';

export function list(options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const received = await call('received.list', { withSent: true });
    const items = received.items.filter(({ isKeyTrade }) => !isKeyTrade);
    if (items.length === 0) print(`No data received yet. See your purchases with: ${command('purchase list', options.home)}`);
    const names = await partyNames(
      call,
      items.flatMap(({ owner }) => owner ?? []),
    );
    const entries = items.map((item) => ({ ...item, title: item.title ?? null, tags: item.tags ?? [], sha256: item.fileSha256.slice(2) }));
    addEntries('purchase received', entries);
    for (const item of items) {
      const { offerId, owner, tags = [], rows, columns } = item;
      print(
        `${offerId}  ${visibleLine(receivedName(item))}, ${describeExtent({ rows, period: null })}`,
        names.recordedBy(owner ?? ''),
        `  ${columns.map(({ name, unit }) => nameForPeople({ title: name, unit })).join(', ')}`,
        ...(tags.length > 0 ? [`  Tags: ${tags.join(', ')}`] : []),
      );
    }
  });
}

export async function label(offer: string, change: Omit<RequestOf<'received.label'>, 'offerId'>, options: HomeOptions): Promise<void> {
  const offerId = String(offerIdArgument(offer));
  const { title = null, tags } = await withMember(options, (call) => call('received.label', { offerId, ...change }));
  addResult('purchase rename', { offerId, title, tags });
  if (title !== null) print(`The purchase is named "${title}".`);
  print(tags.length === 0 ? 'The purchase has no tags.' : `The tags of the purchase are: ${tags.join(', ')}`);
}

/** Checks that the stored data still matches the hashes that its owner recorded on the chain. Sets exit code 1 if it does not. */
export function check(offer: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const { checks, isOnlySigned } = await call('received.check', { offerId: String(offerIdArgument(offer)) });
    const holds = checks.every((each) => each.holds);
    addResult('purchase check', { holds, checks, isOnlySigned });
    const source = isOnlySigned ? 'signed' : 'recorded';
    for (const { what, local, chain, holds } of checks)
      print(holds ? `  matches  ${what}: ${local}` : `  DIFFERS  ${what}: ${local}, ${source}: ${chain}`);
    print(
      holds
        ? `The data is exactly what the owner ${source}.`
        : 'The data has changed since it was received. Restore the home from a backup, and check the disk.',
    );
    if (!holds) setExitCode(1);
  });
}

export function origin(offer: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const offerId = String(offerIdArgument(offer));
    const found = await call('market.origin', { offerId });
    if (found === null)
      throw new AppError('PURCHASE_NOT_RECEIVED', {
        what: `This home has no origin for the data of offer ${offerId}.`,
        consequence: 'Nothing was changed.',
        remedy: 'Receive the data first. A trade on the first market records no origin.',
      });
    const { owner, confirmed, words, extent } = found;
    const label = confirmed === null ? (await partyNames(call, [])).privateLabel(owner) : undefined;
    const terms = (found.terms?.hash ?? null) as Hex | null;
    const doubts = doubtLines(found);
    const warnings = differences(found);
    addResult('purchase origin', { ...found, offerId, ownerName: confirmed?.name ?? null, doubts, warnings });

    print(
      label === undefined ? english(recordedBy(confirmed)) : `Recorded by ${label}`,
      `Owner: ${owner}`,
      `Request: ${requirementLine(words)}`,
      `Price: ${describePrice(found.price)}`,
      `Received: ${describeExtent(extent)}`,
      describeTerms(terms, options.home),
    );
    if (found.isOnlySigned) print(english(onlySigned));
    print(...found.rounding.map(english), ...[...doubts, ...warnings].map((warning) => `WARNING  ${warning}`));
  });
}

/** Writes the received table to the path `file`, or the owner's original file if the owner has added it. */
export function save(offer: string, file: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const saved = await call('received.save', await buildSaveRequest(call, offer, file));
    const { name, bytes } = saved;
    const sha256 = saved.sha256?.slice(2);
    addResult('purchase save', { file, name, bytes, sha256, isUnchecked: saved.isUnchecked });
    const content = saved.isTable ? 'The checked table' : `File ${JSON.stringify(name)}`;
    print(`${content}: ${bytes} bytes, SHA-256 ${sha256}, saved as ${file}`);
    if (saved.isUnchecked)
      printMessage(
        "This is the owner's original file. Only the table that came with it was checked, and this file can hold other readings.",
        `Write the checked table into a file with: ${command(`purchase export ${offer} FILE.csv`, options.home)}`,
      );
    printNotePath(file);
  });
}

export function exportTo(
  offer: string,
  file: string,
  options: HomeOptions & { readonly decimalComma?: boolean; readonly asRequested?: boolean },
): Promise<void> {
  const choices = {
    format: exportFormatOf(file, options.decimalComma === true),
    asRequested: options.asRequested === true,
    forPrograms: true,
  };
  return withMember(options, async (call) => {
    printExported(file, await call('received.export', { ...(await buildSaveRequest(call, offer, file)), ...choices }));
  });
}

export function exportAll(request: string, file: string, options: HomeOptions & { readonly decimalComma?: boolean }): Promise<void> {
  const requestId = id32(request, 'request');
  const format = exportFormatOf(file, options.decimalComma === true);
  return withMember(options, async (call) => {
    const { words } = await call('requirement.get', { requestId });
    const exported = await call('requirement.export', { requestId, format, ...newFileFields(file, words) });
    const { purchases = [], leftOut = [] } = exported;
    addResult('request export', {
      rows: purchases.reduce((sum, { rows }) => sum + rows, 0),
      purchases: purchases.map((each, index) => ({ purchase: index + 1, ...each })),
      leftOut,
    });
    for (const [index, { seller, rows, offerId }] of purchases.entries())
      print(`Purchase ${index + 1}: ${describeExtent({ rows, period: null })} from ${visibleLine(seller)}, offer ${offerId}`);
    for (const { text } of leftOut) print(`WARNING  ${english(text)}`);
    printExported(file, exported);
  });
}

function printExported(file: string, { bytes, notes = [], description: written }: ResponseOf<'received.export'>): void {
  const description = written ? join(dirname(file), basename(written)) : null;
  addResult('purchase export', { file, bytes, description, notes });
  print(`${bytes} bytes, saved as ${file}`, ...notes.map((note) => `  ${english(note)}`));
  if (description !== null) print(`Its columns are described in ${description}`);
  printNotePath(file);
}

export async function deleteData(offer: string, options: HomeOptions): Promise<void> {
  const offerId = String(offerIdArgument(offer));
  await withMember(options, (call) => call('received.delete', { offerId }));
  addResult('purchase delete', { offerId, deleted: true });
  print('The received data is deleted from this home. Files that you saved and backups are unchanged.');
}

async function buildSaveRequest(call: Call, offer: string, file: string) {
  const offerId = String(offerIdArgument(offer));
  return { offerId, ...newFileFields(file, (await call('market.origin', { offerId }))?.words) };
}

/**
 * Returns the request fields for saving data to `file`.
 * They forbid overwriting an existing file, and ask for a note beside the file that says where the data comes from.
 */
function newFileFields(file: string, requirement: RequirementDescriptionView | null | undefined) {
  const conditions = requirement ? requirementLine({ version: requirement.version, slots: requirement.slots, keywords: [] }) : '';
  return { path: resolve(file), keepsExisting: true, note: { language: 'en' as const, conditions } };
}

function printNotePath(file: string): void {
  addResult('purchase save', { origin: notePathOf(file) });
  print(`Its origin and terms of use are in ${notePathOf(file)}`);
}
