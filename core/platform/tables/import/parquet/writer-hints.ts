/**
 * Reads the extra metadata that programs such as pandas, Arrow or Spark write into a Parquet file.
 * An import needs these hints, because Parquet's own types have no durations, time zones or units.
 */

import { type Field, Type, tableFromIPC } from '@uwdata/flechette';
import type { FileMetaData } from 'hyparquet';
import { z } from 'zod';
import { tryParseJson } from '../../../../base/json.ts';
import { readOffset } from '../../../../dataset/import/time/times.ts';

export interface Hints {
  /** Whether timestamps are local times. This applies only to the old types, which do not say so themselves. */
  readonly isLocal: boolean;
  /** Timestamps in UTC are written with this offset, in minutes east of UTC. It is 0 for a named zone, such as Europe/Berlin. */
  readonly offset: number;
  /** Whether the writer marks each time of day as UTC, although its own times of day have no zone. */
  readonly marksClocksAsUtc: boolean;
  /** Set for a duration: 0 if it counts seconds, 3 if it counts milliseconds, and so on. */
  readonly durationDecimals: number | null;
  /** The name of a type that gives the stored integers a meaning that we cannot read. */
  readonly foreignType: string | null;
  readonly unit: string | null;
}

const pandasColumn = z.object({
  name: z.unknown(),
  field_name: z.unknown().optional(),
  pandas_type: z.string(),
  numpy_type: z.string(),
  metadata: z.object({ timezone: z.string().nullish() }).nullish(),
});
const pandasSchema = z.object({ columns: z.array(pandasColumn) });
const decimalsOfUnit: Readonly<Record<string, number>> = { s: 0, ms: 3, us: 6, ns: 9 };

/** Returns a function that gives the hints for a top-level column. Throws if the file has an Arrow schema that cannot be read. */
export function hintsOf({ key_value_metadata = [], created_by = '' }: FileMetaData): (name: string, position: number) => Hints {
  const entries = new Map(key_value_metadata.map(({ key, value }) => [key, value]));
  const fields = arrowFields(entries.get('ARROW:schema'));
  const byName = new Map(fields.toReversed().map((field) => [field.name, field]));
  const described = new Map(pandasColumns(entries.get('pandas')).map((column) => [column.field_name ?? column.name, column]));
  const isSpark = key_value_metadata.some(({ key }) => key.startsWith('org.apache.spark.'));
  return (name, position) => {
    const field = fields[position]?.name === name ? fields[position] : byName.get(name);
    const type = field?.type.typeId === Type.Dictionary ? field.type.dictionary : field?.type;
    const pandas = described.get(name);
    const zone = type?.typeId === Type.Timestamp ? type.timezone : pandas?.metadata?.timezone;
    const hasNoZone = type?.typeId === Type.Timestamp ? !zone : pandas?.pandas_type === 'datetime' && !zone;
    const pandasDuration = decimalsOfUnit[/^timedelta64\[(\w+)\]$/.exec(pandas?.numpy_type ?? '')?.[1] ?? ''];
    return {
      // Spark, Hive and most other writers convert timestamps to UTC. Impala does not.
      isLocal: !isSpark && (hasNoZone || created_by.startsWith('impala')),
      offset: readOffset((zone ?? '').replace(/^UTC(?=[+-])/, '')) ?? 0,
      marksClocksAsUtc: fields.length > 0 || created_by.startsWith('parquet-cpp'),
      durationDecimals: type?.typeId === Type.Duration ? type.unit * 3 : (pandasDuration ?? null),
      foreignType: field?.metadata?.get('ARROW:extension:name') === 'pandas.period' ? 'pandas.period' : null,
      unit: field?.metadata?.get('unit') || field?.metadata?.get('units') || null,
    };
  };
}

function arrowFields(schema: string | undefined): readonly Field[] {
  return schema ? tableFromIPC(new Uint8Array(Buffer.from(schema, 'base64'))).schema.fields : [];
}

function pandasColumns(text = '{}'): z.infer<typeof pandasSchema>['columns'] {
  // Python writes `NaN`, which is invalid JSON. Current writers repeat these hints in the Arrow schema.
  return pandasSchema.safeParse(tryParseJson(text)).data?.columns ?? [];
}
