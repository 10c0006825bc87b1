/** Implements `vouchsafe dataset add|correct|replace`, which make a new version of a dataset, or only show what it would change. */

import { isAppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import type { Changes } from '../../dataset/table/changes.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { isSuspended } from '../../features/shares/operations/share-obstacle.ts';
import { errorOf } from '../../platform/hosting/link.ts';
import { needsConsent, type UpdateMode } from '../../trade/rules/datasets/versions.ts';
import { withMember } from '../homes/unlock.ts';
import { id32 } from '../input/arguments.ts';
import { suspensionLines } from '../listings/listing-text.ts';
import { looksStandalone } from '../member/standalone-home.ts';
import { command, nextDatasetSteps, zoneUnknownLine } from '../output/command-hints.ts';
import { addResult, formatMs, print, printFields, printMessage, warn, warnUnlessJson } from '../output/output.ts';
import { settleZone } from './dataset-zone.ts';
import { buildImportRequest, type ImportCommandOptions, withImportFiles } from './import-actions.ts';
import { readingLines } from './import-flags.ts';
import { withAnswers } from './import-questions.ts';

interface UpdateOptions extends Omit<ImportCommandOptions, 'pseudonym'> {
  readonly dryRun?: true;
  readonly acceptChanges?: true;
  readonly newSettings?: true;
}

export async function update(mode: UpdateMode, text: string, paths: readonly string[], options: UpdateOptions): Promise<void> {
  const { home, dryRun, acceptChanges, newSettings } = options;
  const { made, isZoneUnknown, changes, report, exclusiveSale, listings, shares } = await withMember(options, async (call) => {
    const { datasetId, settings, refusals } = await call('dataset.importSettings', { datasetId: id32(text, 'dataset') });
    if (refusals[mode] !== null) throw errorOf(refusals[mode]);
    if (settings === null) printMessage('This dataset has no stored import settings. If its import needed options, give them again.');
    const stored = settings === null || newSettings ? undefined : settings;

    return withImportFiles(paths, home, async (files, caller) => {
      const importing = await buildImportRequest(call, files, { ...options, pseudonym: '0' }, stored);
      const { path, morePaths = [], columns, answers = {}, units, original } = importing;
      const choices = { path, morePaths, columns, answers, units, original };
      const request = { ...choices, update: { datasetId, mode, acceptsChanges: acceptChanges } };
      if (dryRun && mode === 'replace') {
        const proposal = await call('dataset.proposeUpdate', { ...choices, datasetId }, caller);
        if (proposal.mode !== mode) printMessage(`For these files, Vouchsafe proposes dataset ${proposal.mode}.`);
      }
      if (dryRun) {
        const { isZoneUnknown } = await call('dataset.get', { datasetId });
        return { made: undefined, isZoneUnknown, listings: [], shares: [], ...(await call('dataset.previewUpdate', request, caller)) };
      }
      const importVersion = () => withAnswers({ ...importing, ...request }, (answered) => call('dataset.import', answered, caller));
      const dataset = await importVersion().catch(async (error: unknown) => {
        // If the dataset's zone is unknown, --zone applies to its stored times too.
        if (!isAppError(error, 'DATASET_ZONE_UNKNOWN') || options.zone === undefined) throw error;
        await settleZone(call, datasetId, answers);
        return importVersion();
      });
      const listings = looksStandalone(home) ? [] : (await call('listing.mine', {})).items;
      const shares = await call('share.list', {});
      return { ...dataset, made: dataset, listings, shares, changes: dataset.changes as Changes, exclusiveSale: undefined };
    });
  });

  const version = made?.versions.at(-1)?.number ?? null;
  const withdrawnOffers = made?.withdrawnOffers ?? [];
  const result = { datasetId: made?.datasetId ?? null, version, rows: changes.after.rows, isZoneUnknown };
  addResult(`dataset ${mode}`, { ...result, changes, report, withdrawnOffers }, isZoneUnknown);
  if (made !== undefined) print(`dataset ${made.datasetId}`);
  printChanges(changes, (ms) => (isZoneUnknown ? formatMs(ms).replace(' UTC', '') : formatMs(ms)));
  if (isZoneUnknown) print(zoneUnknownLine);
  printMessage(...readingLines(report));
  if (changes.addedColumns.length > 0) printMessage('If a new column was only renamed, match it with --match NEW=OLD.');
  if (mode === 'replace' && changes.readings.removed > 0)
    warnUnlessJson('The new version lacks readings of the one before. To correct only one period, use dataset correct.');
  if (exclusiveSale === 'running') warnUnlessJson('This update extends an exclusive sale to the whole dataset.');
  if (made === undefined) {
    const needsFlag = mode !== 'replace' && needsConsent(mode, changes);
    return print(`Nothing was imported. To import, repeat the command without --dry-run${needsFlag ? ', and with --accept-changes' : ''}.`);
  }
  print(`This is version ${version} of "${made.name}".`);
  for (const { offerId, obstacle } of withdrawnOffers) {
    if (obstacle === null) print(`The offer ${offerId} is taken back, because this version corrects its readings.`);
    else
      warn(
        `This version corrects readings of the offer ${offerId}, which can still be bought. ${english(obstacle.what)}`,
        `The app and "vouchsafe run" take it back automatically. To try again now, run: ${command(`offer continue ${offerId}`, home)}`,
      );
  }
  warn(...listings.flatMap((own) => (own.suspended === 'corrected' ? suspensionLines(own, home) : [])));
  for (const { shareId, with: partner } of shares.filter(isSuspended))
    warn(
      `The share ${shareId}${partner && ` with ${partner}`} is suspended, because you have corrected its readings before they were delivered.`,
      `Share the new version instead, and end this share with: ${command(`share end ${shareId}`, home)}`,
    );
  print(...nextDatasetSteps(made, home));
}

function printChanges({ before, after, readings, addedColumns, removedColumns, units }: Changes, timeOf: (ms: number) => string): void {
  const periodOf = ({ period }: Changes['before']) => (period ? `${timeOf(period.firstMs)} to ${timeOf(period.lastMs)}` : 'none');
  const unitOf = (unit: string) => (unit === '' ? 'no unit' : unitForPeople(unit));
  printFields({
    rows: `${after.rows}, before ${before.rows}`,
    period: periodOf(after),
    'period before': periodOf(before),
    'new readings': `${readings.added}, of which ${readings.overlapping} are in the earlier period`,
    'changed readings': readings.changed,
    'removed readings': readings.removed,
  });
  print(
    ...addedColumns.map((title) => `new column "${title}"`),
    ...removedColumns.map((title) => `removed column "${title}"`),
    ...units.map((change) => `column "${change.title}": ${unitOf(change.after)}, before ${unitOf(change.before)}`),
  );
}
