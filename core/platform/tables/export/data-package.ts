/**
 * Writes a `datapackage.json` (Data Package 2, datapackage.org) next to exported files.
 * This description states the columns, the units and the origin of the exported data.
 */

import { existsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { type Hex, utf8 } from '../../../base/bytes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { english } from '../../../base/sentence.ts';
import { visibleJson, visibleLine } from '../../../base/visible-text.ts';
import { type ExportPlan, fractionText, type PlannedColumn } from '../../../dataset/table/export-plan.ts';
import { plainText, UNKNOWN_ZONE, uniqueNames, zoneName } from '../../../dataset/table/exported.ts';
import { decimalText } from '../../../dataset/table/facts.ts';
import { roundingNote } from '../../../dataset/table/rounding.ts';
import type { Column } from '../../../dataset/table/table.ts';
import { writeFileAtomically } from '../../system/atomic-file.ts';

export interface ExportedFile {
  readonly path: string;
  readonly format: 'csv' | 'xlsx' | 'parquet';
  readonly decimalComma: boolean;
  readonly bytes: number;
  readonly sha256: Hex;
  readonly plan: ExportPlan;
  /** Human-readable texts that state where the data came from. */
  readonly sources: readonly string[];
}

const PACKAGE_NAME = 'vouchsafe-exports';
/** Room for about ten thousand exports. A larger file is not read, and counts as another program's. */
export const PACKAGE_BYTES_MAX = 20_000_000;
const packageShape = z.looseObject({
  name: z.literal(PACKAGE_NAME),
  resources: z.array(z.looseObject({ name: z.string(), path: z.unknown() })),
});
const mediaTypes = {
  csv: 'text/csv',
  xlsx: 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet',
  parquet: 'application/vnd.apache.parquet',
} as const;

/**
 * Writes the description and returns its path. Returns null if the Data Package standard forbids the exported file's name.
 * Never overwrites a `datapackage.json` that another program wrote.
 */
export async function describeExport(file: ExportedFile): Promise<string | null> {
  const name = basename(file.path);
  if (/^[.~]|\\|:\/\//.test(name)) return null;
  const common = join(dirname(file.path), 'datapackage.json');
  const known = existsSync(common) ? await ownPackage(common) : { name: PACKAGE_NAME, resources: [] };
  const resources = known?.resources ?? [];
  const others = resources.filter(({ path }) => path !== name);
  const own = { name: resources.find(({ path }) => path === name)?.name ?? resourceName(name), ...resourceOf(file) };
  const content = {
    $schema: 'https://datapackage.org/profiles/2.0/datapackage.json',
    name: PACKAGE_NAME,
    resources: withUniqueNames([...others, own]),
  };
  const packagePath = known === undefined ? `${file.path}.datapackage.json` : common;
  await writeFileAtomically(packagePath, utf8(`${visibleJson(JSON.stringify(content, null, 2))}\n`));
  return packagePath;
}

async function ownPackage(path: string): Promise<z.infer<typeof packageShape> | undefined> {
  const status = statSync(path);
  if (!status.isFile() || status.size > PACKAGE_BYTES_MAX) return undefined;
  return packageShape.safeParse(tryParseJson(await readFile(path, 'utf8'))).data;
}

/** The standard allows only a few ASCII characters in the name of a resource. */
function resourceName(fileName: string): string {
  return fileName
    .toLowerCase()
    .replaceAll(/[^a-z0-9._-]+/g, '-')
    .replace(/^-(?=\.|$)/, 'table');
}

function withUniqueNames<Resource extends { readonly name: string }>(resources: readonly Resource[]): Resource[] {
  const names = uniqueNames(
    resources.map(({ name }) => name),
    '-',
  );
  return resources.map((resource, index) => ({ ...resource, name: names[index] }));
}

function resourceOf({ path, format, decimalComma, bytes, sha256, plan, sources }: ExportedFile) {
  const name = basename(path);
  return {
    type: 'table',
    path: name,
    format,
    mediatype: mediaTypes[format],
    ...(format === 'csv' ? { encoding: 'utf-8' } : {}),
    bytes,
    hash: `sha256:${sha256.slice(2)}`,
    sources: sources.map((title) => ({ title })),
    ...(decimalComma ? { dialect: { delimiter: ';' } } : {}),
    schema: {
      fields: plan.planned.map((planned, position) => ({
        name: plan.names[position],
        title: plainText(planned.column.title),
        ...typeOf(planned.column, decimalComma),
        ...historyOf(planned),
      })),
      missingValues: [''],
    },
  };
}

/** `unit` and `timeZone` are our own extensions of the standard. */
function typeOf(column: Column, decimalComma: boolean) {
  const { kind, unit, decimals } = column;
  if (kind === 'text') return { type: 'string' };
  const zone = column.zone !== UNKNOWN_ZONE && { timeZone: zoneName([column]) };
  if (kind === 'time') return { type: 'datetime', ...(decimalComma ? { format: 'any' } : {}), ...zone };
  const isWhole = decimals <= 0;
  return {
    type: isWhole ? 'integer' : 'number',
    ...(decimalComma && !isWhole ? { decimalChar: ',' } : {}),
    ...(unit === '' ? {} : { unit: plainText(unit) }),
  };
}

/**
 * Says what happened to a column's values, in our own extensions of the standard.
 * The notes are not in the standard's `description`, because programs render that field as Markdown.
 */
function historyOf({ recorded, change, notes }: PlannedColumn) {
  const unit = plainText(recorded.unit);
  const messages = [roundingNote(recorded) ?? [], notes].flat();
  return {
    ...(recorded.rounded && { rounded: { step: decimalText(1n, recorded.decimals), unit } }),
    ...(change && {
      converted: {
        from: unit,
        factor: fractionText(change.factor),
        offset: fractionText(change.offset),
        roundedToStep: change.isExact ? null : decimalText(1n, change.decimals),
      },
    }),
    ...(messages.length > 0 && { notes: messages.map((note) => visibleLine(english(note))) }),
  };
}
