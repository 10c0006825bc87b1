/**
 * The searchable list in which an owner chooses the columns of a part, which is an extract of a dataset with chosen columns and a time
 * range. The owner can also rename each chosen column, and round its values.
 */
import { Pencil } from 'lucide-react';
import { useState } from 'react';
import type { ColumnView } from '../../../core/trade/operations/datasets.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import {
  Button,
  Checkbox,
  formatCount,
  formatNumber,
  Hint,
  IconButton,
  matches,
  NumberSelect,
  Row,
  SearchField,
  TextField,
  useDistinctNames,
} from '../../ui/index.ts';
import { type ColumnChange, type PartDraft, unchanged } from './part-draft.ts';
import styles from './parts.module.css';

/** The number of columns shown at first, and added each time the user asks for more. A dataset may have a thousand columns. */
const SHOWN_AT_ONCE = 50;
/** The coarsest rounding that the list offers is to thousands. */
const PLACES_MIN = -3;

interface PickerProps {
  readonly columns: readonly ColumnView[];
  /** The positions of the columns that are always in the part. */
  readonly fixed: readonly number[];
  readonly draft: PartDraft;
  readonly onChange: (change: Partial<PartDraft>) => void;
}

/** "All" and "None" apply to the columns that the search finds. */
export function ColumnPicker({ columns, fixed, draft, onChange }: PickerProps) {
  const t = useTexts('parts');
  const language = useLanguage();
  const [search, setSearch] = useState('');
  const [shown, setShown] = useState(SHOWN_AT_ONCE);
  const chosen = new Set([...fixed, ...draft.columns]);
  const labels = useDistinctNames()(
    columns.map(({ source, name, unit }) => ({ name: columnName({ title: name, unit }), number: source + 1 })),
  );
  const found = columns
    .map((column, index) => ({ column, label: labels[index] as string }))
    .filter(({ column, label }) => matches(search, label, draft.changes[column.source]?.title));
  const tick = (positions: readonly number[], isTicked: boolean) => {
    const others = draft.columns.filter((position) => !positions.includes(position));
    onChange({ columns: isTicked ? [...others, ...positions.filter((position) => !fixed.includes(position))] : others });
  };
  const positions = found.map(({ column }) => column.source);
  return (
    <fieldset className={styles.picker}>
      <legend className={styles.legend}>{t('columns')}</legend>
      <SearchField label={t('columns.search')} value={search} onChange={setSearch} />
      <Row justify="between" wrap>
        <Hint>{t('columns.chosen', { chosen: formatCount(chosen.size, language), all: formatCount(columns.length, language) })}</Hint>
        <Row gap={1}>
          <Button size="small" onPress={() => tick(positions, true)}>
            {t('columns.all')}
          </Button>
          <Button size="small" onPress={() => tick(positions, false)}>
            {t('columns.none')}
          </Button>
        </Row>
      </Row>
      <ul className={styles.columns}>
        {found.slice(0, shown).map(({ column, label }) => (
          <ColumnRow
            key={column.source}
            column={column}
            label={label}
            isChosen={chosen.has(column.source)}
            onTick={fixed.includes(column.source) ? null : (isTicked) => tick([column.source], isTicked)}
            change={draft.changes[column.source] ?? unchanged}
            onChange={(change) => onChange({ changes: { ...draft.changes, [column.source]: change } })}
          />
        ))}
        {found.length === 0 && <li>{t('columns.not-found')}</li>}
        {found.length > shown && (
          <li>
            <Button size="small" onPress={() => setShown(shown + SHOWN_AT_ONCE)}>
              {t('columns.more')}
            </Button>
          </li>
        )}
      </ul>
    </fieldset>
  );
}

interface RowProps {
  readonly column: ColumnView;
  readonly label: string;
  readonly isChosen: boolean;
  /** Null if the column is always in the part. */
  readonly onTick: ((isTicked: boolean) => void) | null;
  readonly change: ColumnChange;
  readonly onChange: (change: ColumnChange) => void;
}

function ColumnRow({ column: { name, type, scale }, label, isChosen, onTick, change, onChange }: RowProps) {
  const t = useTexts('parts');
  const language = useLanguage();
  const [isOpen, setOpen] = useState(false);
  const stepOf = (places: number) => formatNumber(Number(`1e${-places}`), language);
  const { title, places } = change;
  const notes = [
    onTick === null && t(type === 'time' ? 'column.time' : 'column.asked'),
    isChosen && !isOpen && title.trim() !== '' && t('column.renamed', { title }),
    isChosen && !isOpen && places !== null && t('column.rounded', { step: stepOf(places) }),
  ].filter(Boolean);
  const coarser = Array.from({ length: scale - PLACES_MIN }, (_, index) => scale - 1 - index);
  return (
    <li>
      <Row justify="between" align="start">
        <Checkbox
          isSelected={isChosen}
          isDisabled={onTick === null}
          onChange={(isTicked) => onTick?.(isTicked)}
          {...(notes.length > 0 && { help: notes.join(' · ') })}
        >
          {label}
        </Checkbox>
        {isChosen && (
          <IconButton size="small" label={t('column.change', { name: label })} icon={<Pencil />} onPress={() => setOpen(!isOpen)} />
        )}
      </Row>
      {isChosen && isOpen && (
        <div className={styles.change}>
          <TextField
            label={t('column.title')}
            value={title}
            placeholder={name}
            autoFocus
            onChange={(typed) => onChange({ title: typed, places })}
          />
          {type === 'number' && (
            <NumberSelect
              label={t('column.round')}
              value={places}
              onChange={(places) => onChange({ title, places })}
              values={[null, ...coarser]}
              labelOf={(each) => (each === null ? t('column.exact') : stepOf(each))}
            />
          )}
        </div>
      )}
    </li>
  );
}
