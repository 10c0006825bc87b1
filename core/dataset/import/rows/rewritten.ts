/** Derives one source of rows from another. A change applies both to the samples and to each later pass over the rows. */
import type { LocalizedText } from '../../../base/sentence.ts';
import type { Question, RowSource } from '../plan.ts';

export type RowFunction<Result> = (cells: readonly string[], line: number) => Result;

export function reported(source: RowSource, decisions: readonly LocalizedText[], questions: readonly Question[] = []): RowSource {
  return { ...source, decisions: [...source.decisions, ...decisions], questions: [...(source.questions ?? []), ...questions] };
}

/** Replaces the rows above the data by a header of its own. */
export function withHeader(source: RowSource, header: NonNullable<RowSource['header']>, isData: RowFunction<boolean>): RowSource {
  const rows: RowSource['rows'] = (sink) => source.rows((cells, line) => (isData(cells, line) ? sink(cells, line) : undefined));
  return { ...source, header, first: source.first.filter(({ cells, line }) => isData(cells, line)), last: [], rows };
}

/** Rewrites the rows from line `from` on. `begin` is called for each pass over the rows, so a rewrite may count them. */
export function rewritten(source: RowSource, from: number, notes: LocalizedText[], begin: () => RowFunction<readonly string[]>): RowSource {
  const sample = begin();
  return {
    ...source,
    decisions: [...source.decisions, ...notes],
    first: source.first.map(({ cells, line }) => ({ line, cells: line < from ? cells : sample(cells, line) })),
    last: source.last.map(({ cells, line }) => ({ line, cells: sample(cells, Number.POSITIVE_INFINITY) })),
    rows(sink) {
      const rewrite = begin();
      return source.rows((cells, line) => sink(line < from ? cells : rewrite(cells, line), line));
    },
  };
}

/** Reads several sources one after another. */
export function rowsOfAll(sources: readonly Pick<RowSource, 'rows'>[]): RowSource['rows'] {
  return async (sink) => {
    for (const { rows } of sources) await rows(sink);
  };
}
