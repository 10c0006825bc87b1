/**
 * Gives a zone to a dataset whose times are stored as written. Its versions, parts and copies get the same zone, because an exclusive sale
 * compares their periods. Such a dataset has never left the home, so its table may change under the same id.
 */
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { skippedHourNote } from '../../dataset/import/time/doubtful-zone.ts';
import type { Zone } from '../../dataset/import/time/zones.ts';
import type { Period } from '../../dataset/table/cut-plan.ts';
import { isZoneUnknown, zoneOf } from '../../dataset/table/exported.ts';
import { zoneNotSet } from '../../dataset/table/zoned.ts';
import { readZone } from '../../dataset/typed/zones.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { hasUnknownZone } from '../../platform/tables/table-folder.ts';
import type { ZoneChoice, ZonedTable } from '../../platform/tables/table-zone.ts';
import type { Lineage } from '../rules/datasets/dataset-record.ts';
import { requireDataset } from './datasets.ts';
import { importSettingsDocument } from './import-presets.ts';
import { lineages, saveLineage } from './lineage.ts';
import { betweenCuts } from './parts.ts';
import { otherVersionsOf } from './versions.ts';

const HOUR_MS = 3_600_000;

/**
 * Returns notes for the owner, and the datasets that have changed. A dataset that has a zone keeps it.
 * After a crash, each dataset is either converted or still unknown, and the next call goes on with the zone of the first.
 * @throws AppError `DATASET_UNKNOWN`, `DATASET_HOUR_UNCLEAR`, `DATASET_ZONE_NOT_SET`
 */
export function setDatasetZone(
  openHome: LocalHome,
  datasetId: Hex,
  asked: ZoneChoice,
  options: TransferOptions,
): Promise<{ readonly notes: Sentence[]; readonly changed: Hex[] }> {
  return betweenCuts(openHome, async () => {
    const wanted = requireZone(asked.zone);
    await requireDataset(openHome, datasetId);
    const tables = await openHome.tables;
    const { columns } = await tables.document(datasetId);
    if (!isZoneUnknown(columns)) {
      const hasTimes = columns.some(({ kind }) => kind === 'time');
      return { notes: hasTimes ? keptZoneNotes(zoneOf(columns) ?? requireZone('UTC'), wanted) : [], changed: [] };
    }

    const family = await unknownFamilyOf(openHome, datasetId);
    const earlier = family.find(({ givenZone }) => givenZone !== undefined)?.givenZone;
    const zone = earlier === undefined ? wanted : requireZone(earlier);
    const choice = { zone: zone.name, ...(asked.repeatedHour && { repeatedHour: asked.repeatedHour }) };
    const notes = keptZoneNotes(zone, wanted);
    const converted = new Map<Lineage, ZonedTable>();
    try {
      // Write all tables first, so that a question or a refusal changes nothing.
      for (const lineage of family) {
        const { datasetId: id, thinned } = lineage;
        // An interval of more than an hour holds both passes of the repeated hour, and begins with the first.
        // A shorter one can combine readings that were an hour apart. It gets no answer, so any row in that hour is refused.
        const mayMix = thinned.some((everyMs) => everyMs <= HOUR_MS);
        const repeatedHour = thinned.length === 0 ? choice.repeatedHour : mayMix ? undefined : 'summer';
        try {
          converted.set(lineage, await tables.prepareZone(id, { ...choice, repeatedHour }, options));
        } catch (error) {
          if (!mayMix || !(isAppError(error, 'DATASET_HOUR_UNCLEAR') || isAppError(error, 'DATASET_ZONE_NOT_SET'))) throw error;
          const { name } = await requireDataset(openHome, id);
          const what = say`The part "${name}" combines readings of the hour that repeats when summer time ends, so it cannot get this zone.`;
          if (id === datasetId) throw zoneNotSet(what, say`Give the zone to the dataset from which it was cut, and cut the part again.`);
          notes.push(what);
        }
      }
      // A zone cannot be taken back, and rows in its skipped hour show that it is wrong. Only a thinned row's interval may begin there.
      const skipped = Math.max(0, ...converted.entries().map(([{ thinned }, table]) => (thinned.length === 0 ? table.skipped : 0)));
      if (skipped > 0) throw zoneNotSet(skippedHourNote(skipped));
      for (const lineage of family) await saveZone(openHome, lineage, zone, choice, converted.get(lineage));
      for (const lineage of converted.keys()) await tables.finishZone(lineage.datasetId);
    } finally {
      for (const lineage of converted.keys()) await tables.discardZone(lineage.datasetId);
    }
    return { notes, changed: [...converted.keys()].map((lineage) => lineage.datasetId) };
  });
}

function requireZone(name: string): Zone {
  const read = readZone(name);
  if (read.ok) return read.value;
  throw zoneNotSet(say`"${name}" does not name one time zone.`, say`Write a zone such as Europe/Berlin, or an offset such as +01:00.`);
}

function keptZoneNotes(kept: Zone, wanted: Zone): Sentence[] {
  return kept.id === wanted.id
    ? []
    : [say`The dataset already has the time zone ${kept.place}, so ${wanted.place} does not change its times.`];
}

/** Of all versions of a dataset or of its source, and all their parts and copies, returns those whose zone is unknown. */
async function unknownFamilyOf(openHome: LocalHome, datasetId: Hex): Promise<Lineage[]> {
  const known = await lineages(openHome);
  const root = known.get(datasetId)?.root;
  const roots = new Set([root]);
  for (const [id, lineage] of known)
    if (lineage.root === root) for (const version of await otherVersionsOf(openHome, id)) roots.add(known.get(version)?.root);
  const family: Lineage[] = [];
  for (const [id, lineage] of known)
    if (roots.has(lineage.root) && (await hasUnknownZone(openHome.folders.ownFiles(id)))) family.push(lineage);
  return family;
}

/** Makes a dataset's documents say what an import with the zone would have stored. Safe to repeat. */
async function saveZone(openHome: LocalHome, lineage: Lineage, zone: Zone, choice: ZoneChoice, table?: ZonedTable): Promise<void> {
  const { datasetId, period, reading, thinned, givenZone } = lineage;
  // The hash of a cut names rows, which may have moved. No new cut has the part's id as its hash.
  const part = lineage.part && { ...lineage.part, cut: datasetId };
  // A part that stays behind may later get another zone than its source. Without a period, it overlaps all of the source.
  if (table === undefined) return saveLineage(openHome, { ...lineage, part, period: null });
  const { documents } = openHome;
  const stored = await documents.load(importSettingsDocument(datasetId));
  if (stored !== undefined) {
    const settings = { ...stored.settings, answers: { ...stored.settings.answers, zone: choice.zone } };
    await documents.save(importSettingsDocument(datasetId), { ...stored, settings });
  }
  // The period of a thinned part is that of the readings behind its rows.
  const ofReadings = period && (givenZone === undefined ? periodInZone(period, zone) : period);
  await saveLineage(openHome, {
    ...lineage,
    givenZone: choice.zone,
    reading: readingWith(reading, choice),
    period: thinned.length === 0 ? table.period : ofReadings,
    part,
  });
}

/** Adds options to a key of `readingKey`. Any other text stays, because it already overlaps every import of the same files. */
function readingWith(reading: string | null, options: ZoneChoice): string | null {
  const entries = tryParseJson(reading ?? undefined);
  if (!Array.isArray(entries)) return reading;
  return JSON.stringify(Object.entries({ ...Object.fromEntries(entries), ...options }).sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** Converts a period of written times. Near a change of the clocks it is widened, so that it holds every reading. */
function periodInZone({ firstMs, lastMs }: Period, zone: Zone): Period {
  const offsetsMs = (ms: number) =>
    [-HOUR_MS, 0, HOUR_MS].flatMap((away) => zone.offsetsOf((ms + away) / 1000)).map((offset) => 1000 * offset);
  return { firstMs: firstMs - Math.max(...offsetsMs(firstMs)), lastMs: lastMs - Math.min(...offsetsMs(lastMs)) };
}
