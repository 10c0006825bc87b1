/** Compares an owner's series with the columns of a template. Only the owner chooses a series, and no value is converted. */
import { type Sentence, say } from '../../base/sentence.ts';
import type { Series } from '../../dataset/readings/readings.ts';
import { canMean } from '../../dataset/readings/series-units.ts';
import { isSameUnit, readUnit } from '../../dataset/units/spelling.ts';
import { plain } from '../../proofs/conditions/columns-asked.ts';
import { areSimilarNames } from '../../proofs/conditions/similar-names.ts';
import { contentOf, type TemplateColumn } from './template.ts';

type Stated = Pick<Series, 'name' | 'kind' | 'unit'>;

/** The result is `unsure` if the source states no unit, an unknown one, or one with several meanings. */
export function seriesFit(column: TemplateColumn, { name, kind, unit }: Stated): 'fits' | 'unsure' | 'differs' {
  if (kind !== column.kind) return 'differs';
  if (kind === 'text' || !unit) return column.unit === '' ? 'fits' : 'unsure';
  // A title can settle a spelling such as `g`. The buyer's title says nothing about the owner's machine.
  const { recorded, meanings } = readUnit(unit, name);
  if (isSameUnit(recorded, column.unit)) return 'fits';
  return meanings.length === 0 || canMean(unit, { unit: column.unit, title: name }) ? 'unsure' : 'differs';
}

export function seriesDiffers(column: TemplateColumn, { name, kind, unit }: Stated): Sentence {
  const found = { kind, unit: unit ?? '' };
  return say`The series "${name}" has ${contentOf(found, column)}, but the column "${column.title}" needs ${contentOf(column, found)}.`;
}

/** What the owner confirms for an `unsure` series. */
export function unitStatement(column: TemplateColumn, name: string): Sentence {
  return say`The series "${name}" has ${contentOf(column)}.`;
}

/** Returns for each column the one series that resembles it, if no other column gets that series too. */
export function suggestedSeries<Item extends Stated>(columns: readonly TemplateColumn[], all: readonly Item[]): (Item | undefined)[] {
  const suggested = columns.map((column) => {
    const title = plain(column.title);
    const named = all.filter(({ name }) => plain(name) === title || plain(name.split(/[./]/).at(-1) ?? '') === title);
    const similar = named.length > 0 ? named : all.filter(({ name }) => areSimilarNames(name, column.title));
    const usable = similar.filter((series) => seriesFit(column, series) !== 'differs');
    return usable.length === 1 ? usable[0] : undefined;
  });
  return suggested.map((series) => (suggested.indexOf(series) === suggested.lastIndexOf(series) ? series : undefined));
}
