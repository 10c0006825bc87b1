/**
 * A searchable list of checkboxes, with which the user picks the series or machines that the chart viewer draws.
 * Only a limited number can be chosen.
 */
import { useState } from 'react';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, Checkbox, formatCount, matches, Row, SearchField, Text } from '../../ui/index.ts';
import styles from './viewer.module.css';

/** The maximum number of options to list. The user reaches the others through the search. */
const LISTED_MAX = { series: 100, machines: 200 };

interface ChecklistProps {
  readonly of: keyof typeof LISTED_MAX;
  readonly options: readonly { readonly id: string; readonly label: string }[];
  readonly ids: readonly string[];
  /** How many may be chosen. */
  readonly room: number;
  readonly onChange: (ids: string[]) => void;
}

export function Checklist({ of, options, ids, room, onChange }: ChecklistProps) {
  const t = useTexts('viewer');
  const language = useLanguage();
  const [search, setSearch] = useState('');
  const found = options.filter(({ label }) => matches(search, label));
  const unlisted = found.length - LISTED_MAX[of];
  return (
    <>
      <SearchField label={t(`${of}.search`)} value={search} onChange={setSearch} autoFocus />
      <Row justify="between" wrap>
        <Text tone="quiet">{t('series.chosen', { chosen: ids.length, room })}</Text>
        <Button size="small" onPress={() => onChange([])}>
          {t('series.clear')}
        </Button>
      </Row>
      <div className={styles.choices}>
        {found.slice(0, LISTED_MAX[of]).map(({ id, label }) => (
          <Checkbox
            key={id}
            isSelected={ids.includes(id)}
            isDisabled={!ids.includes(id) && ids.length >= room}
            onChange={(isTicked) => onChange(isTicked ? [...ids, id] : ids.filter((other) => other !== id))}
          >
            {label}
          </Checkbox>
        ))}
      </div>
      {found.length === 0 && <Text tone="quiet">{t(`${of}.none`)}</Text>}
      {unlisted > 0 && <Text tone="quiet">{t('unlisted', { number: formatCount(unlisted, language) })}</Text>}
    </>
  );
}
