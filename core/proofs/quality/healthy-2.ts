/**
 * The second edition of the test `healthy` (docs/spec/quality.md#a-healthy-sensor). Its thresholds come from percentiles that the faults
 * in question cannot move. Refunds and deposits depend on its verdicts, so no rule or number in this file may ever change.
 */
import { unitInSi } from '../../dataset/table/units.ts';
import type { ColumnReader } from './column-reader.ts';
import { type HealthyOptions, lineCheck, type PartOutcomes, STUCK_READINGS, spikeCheck } from './healthy.ts';
import { findOutages } from './outages.ts';
import { readProfile } from './profile.ts';
import { type Signal, StillParts } from './still-parts.ts';
import type { Stretch, Stretches } from './stretches.ts';
import { WildReadings } from './wild-readings.ts';

/** A temperature, a concentration, a conductivity and a pH do not fall to zero when a machine stops. */
const NEVER_REST = new Set(['Cel', 'g/L', 'S/m', '[pH]'].map((unit) => unitInSi(unit).si));
const SHOWERS_MIN = 10;

/** `perSecond` is the number of the time column's stored integers in a second, or null if the table has no times. */
export async function secondEdition(
  reader: ColumnReader,
  options: HealthyOptions,
  unit: string,
  perSecond: bigint | null,
): Promise<PartOutcomes> {
  const { si } = unitInSi(unit);
  const canRest = options.rests && !NEVER_REST.has(si);
  const zero = -Number(reader.origin);
  const profile = await readProfile(reader, canRest ? zero : undefined);
  const { readings, active, low, high, span, leastStep, largeStep } = profile;
  const signal = { ...profile, zero, canRest, level: Math.max(zero - low, high - zero), jump: 4 * largeStep };
  const still = new StillParts(signal, options);
  const straight = lineCheck(span);
  const spikes = spikeCheck(options.spike ?? Math.max(2 * Math.max(span, canRest ? signal.level : 0), signal.jump), readings);
  const bursts = wildBeyond(signal, profile.middle90);
  const garbage = wildBeyond(signal, profile.middle30);
  const outages = await findOutages(reader.withTimes(), perSecond, [...still.scanners, straight, spikes, bursts, garbage]);
  const { frozen, stuck, falseZeros, loneStay } = await still.faults(reader);

  // A few short faults do not spoil a long column.
  const ifSerious = (faults: Stretches) => (faults.longest > STUCK_READINGS ? faults.kept : faults.ifAbove(readings, 100));
  const rareSpikes = spikes.outcome();
  // Rain is mostly zero, and comes in bursts.
  const isRain = si === 'm' && 2 * active < readings && active >= SHOWERS_MIN;
  return {
    short: { holds: readings > STUCK_READINGS, stretches: [] },
    dead: { holds: isRain || (span > 2 * leastStep && 50 * active >= readings), stretches: [] },
    gone: failsWith(outages),
    frozen: failsWith(ifSerious(frozen)),
    stuck: failsWith(stuck.kept),
    straight: failsWith(ifSerious(straight.faults)),
    ...(!isRain && {
      dropout: failsWith(falseZeros.ifAbove(readings, 200), loneStay),
      spikes: failsWith(
        garbage.single.ifAbove(active, 50),
        bursts.all.ifAbove(readings, 200),
        rareSpikes.holds ? [] : rareSpikes.stretches,
      ),
    }),
  };
}

/** A part with several rules reports the faults of the first that finds any. */
function failsWith(...faults: (readonly Stretch[])[]) {
  const stretches = faults.find(({ length }) => length > 0) ?? [];
  return { holds: stretches.length === 0, stretches };
}

function wildBeyond({ zero, canRest, leastStep }: Signal, [from, to]: readonly [number, number]): WildReadings {
  const margin = 5 * Math.max(to - from, leastStep);
  if (!canRest) return new WildReadings(from, to, margin);
  // A machine passes through every value between its rest and its usual level.
  const halfLevel = Math.floor(Math.max(zero - from, to - zero) / 2);
  return new WildReadings(Math.min(from, zero), Math.max(to, zero), Math.max(margin, halfLevel), zero);
}
