/** The table in the import form where the user selects and renames columns, and sets their types and units. */
import { memo, useCallback, useState } from 'react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import { isSameUnit, readUnit, unambiguousSpelling } from '../../../core/dataset/units/spelling.ts';
import { withoutFraction } from '../../../core/dataset/units/titles.ts';
import { unitLengthMax } from '../../../core/trade/operations/datasets.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDecimal, localIsoTime } from '../../model/figures.ts';
import {
  Badge,
  Button,
  formatCount,
  Hint,
  matches,
  Row,
  SearchField,
  Select,
  Sparkline,
  Stack,
  Text,
  TextField,
  useDistinctNames,
} from '../../ui/index.ts';
import { KindLabel } from './cell-kinds.tsx';
import { type ColumnChoice, type FoundColumn, isRowTime, nameProblems } from './column-choices.ts';
import { NameCell, type NameProps } from './column-name-cell.tsx';
import styles from './column-table.module.css';
import { WideTable } from './wide-table.tsx';

export type OnKind = (column: string, kind: 'number' | 'text') => void;

/** The number of columns that the table lists at first. A file may have thousands of columns. */
const shownAtFirst = 40;
/** A file with more columns than this gets a search field, and buttons that tick all columns or none. */
const fewColumns = 8;

interface TableProps {
  readonly inspection: InspectionView;
  readonly choices: readonly ColumnChoice[];
  readonly onChange: (change: (before: readonly ColumnChoice[]) => readonly ColumnChoice[]) => void;
  readonly onKind: OnKind;
}

export const ColumnTable = memo(function ColumnTable({ inspection: { columns, layout }, choices, onChange, onKind }: TableProps) {
  const t = useTexts('datasets');
  const [search, setSearch] = useState('');
  const [shown, setShown] = useState(shownAtFirst);
  const labels = useDistinctNames()(columns);
  const problems = nameProblems(columns, choices);
  // A column with an invalid name is shown even if the search does not match it, because that name blocks the import.
  const found = columns.flatMap((column, index) =>
    problems[index] !== null || matches(search, labels[index], choices[index]?.title) ? [{ column, columnIndex: index }] : [],
  );
  const lacksUnit = columns.some(({ type, unit }, at) => type === 'number' && choices[at]?.isRecorded && !(choices[at].unit ?? unit));
  const change = useCallback((index: number, choice: ColumnChoice) => onChange((before) => before.with(index, choice)), [onChange]);
  const tick = (isRecorded: boolean) => {
    const indexes = new Set(found.flatMap(({ column, columnIndex }) => (isRowTime(column, layout) ? [] : columnIndex)));
    onChange((before) => before.map((choice, index) => (indexes.has(index) ? { ...choice, isRecorded } : choice)));
  };
  return (
    <Stack gap={3}>
      {(columns.length > fewColumns || search !== '') && <Tools choices={choices} search={search} onSearch={setSearch} onTick={tick} />}
      <WideTable>
        <table className={styles.table}>
          <thead>
            <tr>
              {['name', 'type', 'unit', 'chart', 'range', 'mean', 'missing'].map((heading, index) => (
                <th key={heading} scope="col" className={index > 3 ? styles.end : undefined}>
                  {t(`columns.${heading}`)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {found.slice(0, shown).map(({ column, columnIndex }) => (
              <ColumnRow
                key={columnIndex}
                column={column}
                columnIndex={columnIndex}
                onKind={onKind}
                label={labels[columnIndex] as string}
                choice={choices[columnIndex] as ColumnChoice}
                isFixed={isRowTime(column, layout)}
                problem={problems[columnIndex] ?? null}
                onChange={change}
              />
            ))}
          </tbody>
        </table>
      </WideTable>
      {lacksUnit && <Text tone="quiet">{t('unit.none-help')}</Text>}
      {found.length === 0 && <Text tone="quiet">{t('columns.not-found')}</Text>}
      {found.length > shown && (
        <Button repeats onPress={() => setShown(shown + 100)}>
          {t('columns.more', { count: found.length - shown })}
        </Button>
      )}
    </Stack>
  );
});

interface ToolsProps {
  readonly choices: readonly ColumnChoice[];
  readonly search: string;
  readonly onSearch: (search: string) => void;
  /** Ticks or unticks the columns that the search finds. */
  readonly onTick: (isRecorded: boolean) => void;
}

function Tools({ choices, search, onSearch, onTick }: ToolsProps) {
  const t = useTexts('parts');
  const language = useLanguage();
  const chosen = choices.filter(({ isRecorded }) => isRecorded).length;
  return (
    <Row justify="between" wrap>
      <div className={styles.search}>
        <SearchField label={t('columns.search')} value={search} onChange={onSearch} />
      </div>
      <Row>
        <Hint>{t('columns.chosen', { chosen: formatCount(chosen, language), all: formatCount(choices.length, language) })}</Hint>
        <Button size="small" onPress={() => onTick(true)}>
          {t('columns.all')}
        </Button>
        <Button size="small" onPress={() => onTick(false)}>
          {t('columns.none')}
        </Button>
      </Row>
    </Row>
  );
}

interface RowProps extends NameProps {
  readonly columnIndex: number;
  readonly onChange: (index: number, choice: ColumnChoice) => void;
  readonly onKind: OnKind;
}

const ColumnRow = memo(function ColumnRow({ columnIndex, onChange, onKind, ...named }: RowProps) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const { column, label, choice } = named;
  const { id, name, unit: found, fileUnit, type, missing, mean, sketch } = column;
  const { isRecorded, unit } = choice;
  // Braces mark a unit that the user chose not to convert.
  const shown = unit ?? found.replace(/\{(.*)\}$/su, '$1');
  const spelling = (unit ?? found).trim();
  const help = type === 'number' && isRecorded ? unitHelp(t, name, spelling, fileUnit) : '';
  return (
    <tr data-recorded={isRecorded}>
      <NameCell {...named} onChange={(changed) => onChange(columnIndex, changed)} />
      <td className={styles.kind}>
        <Kind name={label} type={type} onChange={(kind) => onKind(id, kind)} />
      </td>
      {type === 'number' ? (
        <>
          <td className={styles.unit}>
            <TextField
              label={t('columns.unit-of', { column: label })}
              hideLabel
              value={shown}
              {...(help === '' ? {} : { help })}
              maxLength={unitLengthMax}
              isDisabled={!isRecorded}
              onChange={(typed) => onChange(columnIndex, { ...choice, unit: typed })}
            />
            {isRecorded && spelling === '' && <Badge tone="warning">{t('unit.none')}</Badge>}
          </td>
          <td className={styles.chart}>{sketch.length > 0 && <Sparkline ranges={sketch} />}</td>
          <td className={styles.end}>
            <Range column={column} />
          </td>
          <td className={styles.end}>{mean !== null && <span>{localDecimal(mean, language)}</span>}</td>
        </>
      ) : (
        <>
          <td colSpan={3} className={styles.end}>
            <Range column={column} />
          </td>
          <td />
        </>
      )}
      <td className={styles.end}>{formatCount(missing, language)}</td>
    </tr>
  );
});

/** Shows a column's smallest and largest values. Each has its own span, so the line can wrap between them, but never inside a number. */
function Range({ column: { type, least, greatest } }: { readonly column: FoundColumn }) {
  const t = useTexts('datasets');
  const language = useLanguage();
  if (least === null || greatest === null) return null;
  const format = type === 'time' ? localIsoTime : localDecimal;
  return (
    <>
      <span>{format(least, language)}</span>{' '}
      {least !== greatest && <span>{t('columns.up-to', { value: format(greatest, language) })}</span>}
    </>
  );
}

/** Says how a unit will be recorded, unless that is obvious. */
function unitHelp(t: ReturnType<typeof useTexts>, title: string, spelling: string, inFile: string): string {
  const { unit } = withoutFraction(spelling);
  const { recorded, meanings } = readUnit(unit, title);
  const own = readUnit(withoutFraction(inFile).unit, title);
  const isFromFile = inFile === '' || spelling.includes(inFile) || own.meanings.some((code) => isSameUnit(code, recorded));
  const choices = meanings.map((code) => unambiguousSpelling(code, title)).join(', ');
  const notes = [
    meanings.length > 1 && t('unit.several', { choices }),
    (meanings.length === 0 || unit.startsWith('{')) && t('unit.unconverted'),
    meanings.length === 1 && unitForPeople(recorded) !== unitForPeople(unit) && t('unit.read-as', { unit: unitForPeople(recorded) }),
    !isFromFile && t('unit.replaced', { unit: inFile }),
  ];
  return notes.filter(Boolean).join(' ');
}

function Kind({ name, type, onChange }: Pick<FoundColumn, 'name' | 'type'> & { readonly onChange: (kind: 'number' | 'text') => void }) {
  const t = useTexts('datasets');
  if (type === 'time') return <KindLabel kind={type} />;
  return (
    <Select
      label={t('columns.type-of', { column: name })}
      hideLabel
      value={type}
      onChange={(kind) => onChange(kind === 'number' ? kind : 'text')}
      options={['number', 'text'].map((id) => ({ id, label: t(`type.${id}`) }))}
    />
  );
}
