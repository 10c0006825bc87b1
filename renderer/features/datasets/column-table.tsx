/** The table in the import form where the user selects columns and sets their types and units. */
import { memo, startTransition, useEffect, useState } from 'react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import { isSameUnit, readUnit, sureSpelling } from '../../../core/dataset/units/spelling.ts';
import { withoutFraction } from '../../../core/dataset/units/titles.ts';
import { unitLengthMax } from '../../../core/operations/datasets.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDecimal } from '../../model/figures.ts';
import { Button, Checkbox, formatCount, Select, Sparkline, TextField } from '../../ui/index.ts';
import { KindLabel } from './cell-kinds.tsx';
import styles from './column-table.module.css';
import { WideTable } from './wide-table.tsx';

export interface ColumnChoice {
  readonly isRecorded: boolean;
  /** The unit that the user chose for the column. Null means that the import uses the unit found in the file. */
  readonly unit: string | null;
}
export type OnKind = (column: string, kind: 'number' | 'text') => void;
type FoundColumn = InspectionView['columns'][number];

/** The number of columns that the table lists at first. A file may have thousands of columns. */
const shownAtFirst = 40;
/** Columns are rendered in batches of this size to keep the window responsive. */
const drawnAtOnce = 5;

export const ColumnTable = memo(function ColumnTable({
  columns,
  choices,
  onChange,
  onKind,
}: {
  readonly onKind: OnKind;
  readonly columns: readonly FoundColumn[];
  readonly choices: readonly ColumnChoice[];
  readonly onChange: (place: number, choice: ColumnChoice) => void;
}) {
  const t = useTexts('datasets');
  const [shown, setShown] = useState(shownAtFirst);
  const [drawn, setDrawn] = useState(0);
  const wanted = Math.min(shown, columns.length);
  useEffect(() => {
    if (drawn < wanted) startTransition(() => setDrawn(drawn + drawnAtOnce));
  }, [drawn, wanted]);
  return (
    <>
      <WideTable>
        <table className={styles.table}>
          <thead>
            <tr>
              {['name', 'type', 'unit', 'course', 'least', 'mean', 'greatest', 'missing'].map((heading, place) => (
                <th key={heading} scope="col" className={place > 3 ? styles.end : undefined}>
                  {t(`columns.${heading}`)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {columns.slice(0, Math.min(drawn, shown)).map((column, place) => (
              <ColumnRow
                // biome-ignore lint/suspicious/noArrayIndexKey: names may repeat, and the order never changes
                key={place}
                column={column}
                choice={choices[place] as ColumnChoice}
                place={place}
                onChange={onChange}
                onKind={onKind}
              />
            ))}
          </tbody>
        </table>
      </WideTable>
      {columns.length > shown ? (
        <Button kind="secondary" onPress={() => setShown(shown + 100)}>
          {t('columns.more', { count: columns.length - shown })}
        </Button>
      ) : null}
    </>
  );
});

const ColumnRow = memo(function ColumnRow({
  column: { id, name, unit: found, fileUnit, type, missing, least, mean, greatest, sketch },
  choice,
  place,
  onChange,
  onKind,
}: {
  readonly onKind: OnKind;
  readonly column: FoundColumn;
  readonly choice: ColumnChoice;
  readonly place: number;
  readonly onChange: (place: number, choice: ColumnChoice) => void;
}) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const { isRecorded, unit } = choice;
  // Braces mark a unit that the user chose not to convert.
  const shown = unit ?? found.replace(/\{(.*)\}$/su, '$1');
  const help = type === 'number' && isRecorded ? unitHelp(t, name, (unit ?? found).trim(), fileUnit) : '';
  return (
    <tr data-recorded={isRecorded}>
      <th scope="row">
        {type === 'time' ? (
          name
        ) : (
          <Checkbox isSelected={isRecorded} onChange={(chosen) => onChange(place, { ...choice, isRecorded: chosen })}>
            {name}
          </Checkbox>
        )}
      </th>
      <td className={styles.kind}>
        <Kind name={name} type={type} onChange={(kind) => onKind(id, kind)} />
      </td>
      <td className={styles.unit}>
        {type === 'number' ? (
          <TextField
            label={t('columns.unit-of', { column: name })}
            hideLabel
            value={shown}
            {...(help === '' ? {} : { help })}
            maxLength={unitLengthMax}
            isDisabled={!isRecorded}
            onChange={(typed) => onChange(place, { ...choice, unit: typed })}
          />
        ) : (
          '—'
        )}
      </td>
      <td>{sketch.length === 0 ? '—' : <Sparkline ranges={sketch} />}</td>
      {Object.entries({ least, mean, greatest }).map(([name, figure]) => (
        <td key={name} className={styles.end}>
          {figure === null ? '—' : type === 'time' ? figure.replace('T', ' ') : localDecimal(figure, language)}
        </td>
      ))}
      <td className={styles.end}>{formatCount(missing, language)}</td>
    </tr>
  );
});

/** Says how a unit will be recorded, unless that is obvious. */
function unitHelp(t: ReturnType<typeof useTexts>, title: string, spelling: string, inFile: string): string {
  const { unit } = withoutFraction(spelling);
  const { recorded, meanings } = readUnit(unit, title);
  const own = readUnit(withoutFraction(inFile).unit, title);
  const isFromFile = inFile === '' || spelling.includes(inFile) || own.meanings.some((code) => isSameUnit(code, recorded));
  const choices = meanings.map((code) => sureSpelling(code, title)).join(', ');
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
