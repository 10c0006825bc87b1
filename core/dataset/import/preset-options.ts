/** Turns the way in which a file was read into the options that a preset stores. */
import { isAmong } from './columns/renaming.ts';
import { fileUnitOf } from './columns/units.ts';
import type { ImportOptions } from './options.ts';
import type { Reading } from './recipe.ts';

/** Returns the import options to save as a preset. Each chosen unit then applies only to files that state the same unit as this file. */
export function optionsForPreset({ recipe }: Reading, given: ImportOptions): ImportOptions {
  // Do not save the choice of a burst (one recording within a file), because later files would lose their other bursts.
  const { burst: _, explicit: _explicit, knownSentinels: _sentinels, legacyDetection: _legacy, earlierRules: _earlier, ...others } = given;
  // Save an assumed correction of the times, because a later file may be too short to show that it needs one.
  const { repair } = recipe.plan;
  if (repair !== undefined) others.clock = repair.kind;
  const columns = recipe.series.size > 0 ? [...recipe.series.values()] : recipe.columns;
  const importOptions = others;
  if (importOptions.units === undefined) return importOptions;
  const units = Object.entries(importOptions.units).map(([key, option]) => {
    const column = columns.find((each) => isAmong([key], each));
    return [key, { insteadOf: column === undefined ? '' : fileUnitOf(column), ...option }];
  });
  return { ...importOptions, units: Object.fromEntries(units) };
}
