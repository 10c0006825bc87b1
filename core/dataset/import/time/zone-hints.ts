/**
 * An imported file may name its time zone ambiguously, for example as `CST` in its cells or as `Time (CET)` in its header.
 * This module finds such hints and lists the zones that they could mean.
 * If the meaning is unclear, it adds a question for the owner to the import's report.
 */

import { type LocalizedText, say } from '../../../base/sentence.ts';
import { zoneInTitles, zoneName, zoneTexts } from '../layout/titles.ts';
import type { ImportOptions } from '../options.ts';
import { ask, type Layout, type Plan, type Question, type RowNotes, type TimePlan, type ZoneHint } from '../plan.ts';
import { skippedHourNote } from './doubtful-zone.ts';
import { statedOffsets } from './offsets.ts';
import { isoOffset } from './times.ts';
import { type ZoneMeaning, zoneMeanings } from './zone-abbreviations.ts';
import { Zone } from './zones.ts';

/** The middle of January and of July 2024, in Unix seconds. */
const SEASONS = [1_705_320_000, 1_721_044_800];
const spelledOut = /(pacific|mountain|central|eastern|standard|european) time|(sommer|winter|normal)zeit/i;

/**
 * Searches the time columns' headers, a zone column and the lines above the table for the name of a zone.
 * Returns null if there is no hint, or if the offset is already known.
 */
export function zoneHintOf(layout: Layout, time: TimePlan | null): ZoneHint | null {
  if (time === null || time.offset !== null) return null;
  const headerTexts = time.parts.flatMap(({ column }) => [layout.names[column] ?? '', layout.units[column] ?? '']);
  const distinct = headerTexts.filter((word, index) => !headerTexts.slice(0, index).some((earlier) => earlier.includes(word)));
  const header = distinct.join(' ').trim();
  const column = layout.names.findIndex((name, index) => zoneName.test(name) && time.parts.every((part) => part.column !== index));
  const cells = [...new Set(layout.sample.map((row) => row[column] ?? ''))].filter((cell) => cell !== '').join(', ');
  const { labelled, others } = zoneTexts(layout);
  const hints = [header, cells, ...labelled, ...others].map((text) => hintIn(text.slice(0, 100), text === header));
  const explicit = hints.slice(spelledOut.test(header) ? 0 : 1, 2 + labelled.length);
  return hints.find(({ zones }) => zones.length > 0) ?? explicit.find(({ text }) => text !== '') ?? null;
}

/** An offset that is understood only in part is suggested only if it stands in the header, where it surely describes the times. */
function hintIn(text: string, isHeader: boolean): ZoneHint {
  const zones = zonesIn(text);
  const { offsets, isWhole } = statedOffsets(text);
  // `JST-1h` is not the zone that its letters name.
  const isShifted = offsets.length === 0 && /[A-Z]{3} ?[-+−] ?\d/.test(text);
  if (isShifted) return { text, zones, isPartial: true };
  if (isWhole || offsets.length === 0 || zones[0]?.includes('/')) return { text, zones };
  const stated = isHeader || zones.length > 0 ? offsets.map(fixedZone) : [];
  return { text, zones: [...new Set(isHeader ? [...stated, ...zones] : [...zones, ...stated])], isPartial: true };
}

/** Returns the zones that a text such as `Time (CET)` or `Europe/Berlin` may mean. */
export function zonesIn(text: string): readonly string[] {
  const zoneNames = text.match(/\b(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|US)\/[\w/-]+/g) ?? [];
  if (zoneNames.length > 0) return zoneNames.filter((place) => Zone.named(place) !== null);
  const { offsets, isWhole } = statedOffsets(text);
  if (isWhole) return offsets.map(fixedZone);
  // A text such as `(UTC+01:00) Berlin` does not say whether summer time applies.
  if (/(?:UTC|GMT) ?[+-]/.test(text)) return [];
  const abbreviations = new Set(text.match(/(?<![A-Za-z])[A-Z]{3,4}(?![A-Za-z])/g));
  const meanings = [...abbreviations].flatMap((word) => zoneMeanings.get(word.toLowerCase()) ?? []);
  // `CET` alone may mean a fixed offset all year, or local time with summer time.
  // A pair such as `CET/CEST` means local time, so list that zone first. `place` is a zone's name, such as `Europe/Berlin`.
  const seasonalPairs = meanings.filter(({ place, offset }) => meanings.some((other) => other.place === place && other.offset !== offset));
  const zonesOf = ({ offset, place }: ZoneMeaning) => {
    const fixed = fixedZone(offset);
    if (place === null) return [fixed];
    return new Set(offsetsOf(Zone.named(place))).size > 1 ? [fixed, place] : [place];
  };
  return [...new Set([...seasonalPairs.flatMap(({ place }) => place ?? []), ...meanings.flatMap(zonesOf)])];
}

function fixedZone(minutes: number): string {
  return minutes === 0 ? 'UTC' : isoOffset(minutes);
}

/** Returns the offsets of a zone in winter and in summer, in minutes. */
export function offsetsOf(zone: Zone | null): readonly number[] {
  return zone === null ? [] : SEASONS.map((moment) => zone.offsetAt(moment) / 60);
}

/** Returns the abbreviations that have one meaning in a zone, with their offsets. For example, `CST` is +08:00 in Asia/Taipei. */
export function meaningsIn(zone: Zone | null): ReadonlyMap<string, number> {
  const offsets = offsetsOf(zone);
  const fitting = [...zoneMeanings].map(([word, all]) => [word, all.find(({ offset }) => offsets.includes(offset))?.offset] as const);
  return new Map(fitting.filter((entry): entry is [string, number] => entry[1] !== undefined));
}

/** Asks if the rows or the titles contradict the zone. preset-fit.ts compares the titles with a preset's zone. */
function checkZone({ layout, zone }: Plan, { clock }: RowNotes, { explicit }: ImportOptions, questions: Question[]): void {
  if (zone === null || !clock?.isUsed) return;
  const stated = explicit?.includes('zone') ? zoneInTitles(layout) : null;
  // One offset of the stated place fits, because a logger may have no summer time.
  if (stated !== null && offsetsOf(zone).some((offset) => !offsetsOf(stated).includes(offset))) {
    const about = say`The file gives the time zone ${stated.name}, but ${zone.name} is chosen. In which zone are the times?`;
    questions.push(ask(['overruled-zone', stated.name, zone.name], about, [stated.name, zone.name], [{ zone: stated.name }, {}], -1));
  }
  if (clock.standardOffset === undefined) return;
  const fixed = isoOffset(Math.round(clock.standardOffset / 60));
  const choices = [say`${`UTC${fixed}`} all year`, say`local time in ${zone.name}, with these rows moved to the next hour`];
  questions.push(ask(['skipped-hour', zone.name], skippedHourNote(clock.skipped), choices, [{ zone: fixed }, {}], -1));
}

/** Adds to `decisions` how the file's zone names were read, and to `questions` the names that the owner must clarify. */
export function describeZones(plan: Plan, notes: RowNotes, options: ImportOptions, decisions: LocalizedText[], questions: Question[]) {
  const { zone } = options;
  checkZone(plan, notes, options, questions);
  const askZone = (text: string, zones: readonly string[], choices: readonly LocalizedText[]) => {
    const about = say`The file gives its time zone as "${text}". Which zone is meant?`;
    const answers = zones.map((each) => ({ zone: each }));
    questions.push(ask(['stated-zone', text], about, choices, answers));
  };
  for (const word of notes.ambiguousZones) {
    const all = zoneMeanings.get(word) ?? [];
    const settled = plan.time?.meanings?.get(word);
    decisions.push(say`"${word.toUpperCase()}" is read as UTC${isoOffset(settled ?? all[0]?.offset ?? 0)}.`);
    if (settled !== undefined) continue;
    const zoneNames = all.map(({ place }) => place ?? 'UTC');
    const choices = all.map(({ offset }, index) => say`${zoneNames[index] as string} (${`UTC${isoOffset(offset)}`})`);
    askZone(word.toUpperCase(), zoneNames, choices);
  }
  const { zoneHint: hint } = plan;
  const hasOwnZone = notes.clock?.isUsed === false && !plan.time?.isFromZone;
  if (hasOwnZone && zone !== undefined && notes.ambiguousZones.size === 0)
    decisions.push(say`The times have their own offset from UTC. The chosen zone ${zone} only sets how they are shown and exported.`);
  if (hint === null || hasOwnZone) return;
  decisions.push(say`The file gives its time zone as "${hint.text}".`);
  if (zone !== undefined || (hint.zones.length === 1 && !hint.isPartial)) return;
  const zones = hint.zones.length > 1 ? hint.zones : [...new Set([...hint.zones, 'UTC'])];
  const choices = zones.map((each) => (each.includes('/') ? say`local time in ${each}` : say`${each.replace(/^(?!U)/, 'UTC')} all year`));
  if (zones.length > 1) askZone(hint.text, zones, choices);
  else if (plan.zone !== null) askZone(hint.text, [], [plan.zone.name, say`another zone`]);
}
