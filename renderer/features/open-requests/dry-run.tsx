/** Shows the result of a dry run, which checks a request's conditions against the owner's data on this computer. */
import { Check, CircleHelp, X } from 'lucide-react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { ColumnView } from '../../../core/operations/datasets.ts';
import type { DryRunView, RequirementWordsView } from '../../../core/operations/requests.ts';
import { misreadUnit } from '../../../core/proofs/conditions/asked-unit.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { boundText, type Claim, foundText, type Slot } from '../../model/requirement-sentence.ts';
import { Section, Select, VisuallyHidden } from '../../ui/index.ts';
import styles from './dry-run.module.css';

/**
 * Lists each condition, together with the value found in the data.
 * Each column that the request asks for is called a slot.
 * When the owner picks a dataset column for a slot, `onChoose` receives an array with an entry for every slot.
 * Each entry is the chosen dataset column, or null if the slot has none.
 */
export function Conditions({
  result: { slots, columns },
  words,
  onChoose,
}: {
  readonly result: DryRunView;
  readonly words: RequirementWordsView;
  readonly onChoose: (columns: (number | null)[]) => void;
}) {
  const t = useTexts('open-requests');
  // A column can fill only one slot, so remove it from any other slot.
  const choose = (slot: number, column: number) =>
    onChoose(slots.map((tried, index) => (index === slot ? column : tried.column === column ? null : tried.column)));
  return (
    <Section title={t('dry-run.conditions')} lead={t('dry-run.lead')}>
      <ul className={styles.slots}>
        {words.slots.map((slot, index) => {
          const tried = slots[index];
          return tried === undefined ? null : (
            <SlotRow
              key={JSON.stringify(slot)}
              slot={slot}
              tried={tried}
              columns={columns.filter(({ type }) => type === slot.kind)}
              onChoose={(column) => choose(index, column)}
            />
          );
        })}
      </ul>
    </Section>
  );
}

/** Shows one requested column, the dataset column chosen for it, and the result of each condition. */
function SlotRow({
  slot,
  tried: { column, fits, doubt, claims },
  columns,
  onChoose,
}: {
  readonly slot: Slot;
  readonly tried: DryRunView['slots'][number];
  readonly columns: readonly ColumnView[];
  readonly onChoose: (column: number) => void;
}) {
  const t = useTexts('open-requests');
  const unit = slot.kind === 'number' ? unitForPeople(slot.unit) : '';
  const ownUnit = columns.find(({ source }) => source === column)?.unit ?? '';
  return (
    <li className={styles.slot}>
      <Select
        label={t('dry-run.answers', { column: slot.asks })}
        value={column === null ? null : String(column)}
        placeholder={t('dry-run.no-column')}
        isDisabled={columns.length === 0}
        onChange={(chosen) => onChoose(Number(chosen))}
        options={columns.map(({ source, name, unit: own }) => ({ id: String(source), label: columnName({ title: name, unit: own }) }))}
      />
      {column !== null && fits ? (
        <ul className={styles.claims}>
          {slot.claims.map((claim, index) => (
            <ClaimRow
              key={JSON.stringify(claim)}
              slot={slot}
              claim={claim}
              unit={ownUnit}
              tried={claims[index]}
              isDoubted={doubt !== null}
            />
          ))}
        </ul>
      ) : (
        <p className={styles.missing}>
          {column === null
            ? t('dry-run.choose', { column: slot.asks })
            : t(
                misreadUnit(slot) !== null
                  ? 'dry-run.misread'
                  : unit === ''
                    ? 'dry-run.none-asked'
                    : ownUnit === ''
                      ? 'dry-run.no-unit'
                      : 'dry-run.other-quantity',
                {
                  unit,
                  own: unitForPeople(ownUnit),
                },
              )}
        </p>
      )}
    </li>
  );
}

/** Shows one condition. `unit` is the unit of the dataset's column. */
function ClaimRow({
  slot,
  claim,
  unit,
  tried,
  isDoubted,
}: {
  readonly slot: Slot;
  readonly claim: Claim;
  readonly unit: string;
  readonly tried: DryRunView['slots'][number]['claims'][number] | undefined;
  readonly isDoubted: boolean;
}) {
  const t = useTexts('open-requests');
  const language = useLanguage();
  const bound = boundText(slot, claim, unit, language, tried?.own?.bound ?? null);
  const found = tried === undefined ? null : foundText(claim, unit, language, tried);
  const state = tried?.holds !== true ? 'does-not-hold' : isDoubted ? 'doubted' : 'holds';
  return (
    <li className={styles.claim} data-state={state}>
      <span className={styles.mark}>{{ holds: <Check />, doubted: <CircleHelp />, 'does-not-hold': <X /> }[state]}</span>
      <VisuallyHidden>{t(`dry-run.${state}`)}</VisuallyHidden>
      <span className={styles.fact}>{t(`sentence.fact.${claim.fact}`)}</span>
      <span>{'atMost' in claim ? t('dry-run.at-most', { bound }) : t('dry-run.at-least', { bound })}</span>
      {found === null ? null : <strong>{t('dry-run.found', { found })}</strong>}
    </li>
  );
}
