/**
 * Shows the conditions of a buyer's request, with one row for each requested column (a slot) and a small drawing of each allowed range.
 * For an owner, the rows can also show whether its data meets each condition. For a buyer, they can show when each one is checked.
 */
import { Check as CheckIcon, CircleHelp, Clock, PackageSearch, ShieldCheck, X } from 'lucide-react';
import type { ReactNode } from 'react';
import type { Check, Checks } from '../../../core/proofs/conditions/coverage.ts';
import type { DryRunView, RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { type Condition, type ConditionRow, checkOf, conditionRows, type Stretch } from '../../model/condition-rows.ts';
import { Badge, VisuallyHidden } from '../../ui/index.ts';
import styles from './conditions.module.css';

/** The first three states are the results of an owner's dry run. The others, and `doubted`, are what an offer shows to its buyer. */
const marks = {
  holds: <CheckIcon />,
  'does-not-hold': <X />,
  doubted: <CircleHelp />,
  proved: <CheckIcon />,
  'on-delivery': <PackageSearch />,
  unproved: <Clock />,
  unknown: <CircleHelp />,
  'not-promised': <X />,
  'not-proved': <X />,
  failed: <X />,
};
type State = keyof typeof marks;

interface ConditionsProps {
  readonly words: RequirementDescriptionView;
  /**
   * The result of checking the owner's data against the request.
   * If set, the rows also show the owner's values, and whether they meet each condition.
   */
  readonly trial?: DryRunView;
  /** If set, each condition says whether it is proved before payment or checked on delivery. */
  readonly checks?: Checks;
  /** Returns extra content to show below the name of the requested column at `index`. */
  readonly belowName?: (index: number) => ReactNode;
}

export function ConditionRows({ words, trial, checks, belowName }: ConditionsProps) {
  const t = useTexts('open-requests');
  const rows = conditionRows(words, (key, values) => t(key, values ?? {}), useLanguage(), trial);
  const stateOf = ({ slotIndex }: ConditionRow, { holds }: Condition): State | null => {
    if (holds === null) return null;
    if (!holds) return 'does-not-hold';
    return slotIndex !== null && trial?.slots[slotIndex]?.doubt ? 'doubted' : 'holds';
  };
  return (
    <ul className={styles.rows} aria-label={t('conditions')} data-checks={checks !== undefined}>
      {rows.map((row) => (
        <li key={row.slotIndex ?? 'shared'} className={styles.row}>
          <div className={styles.column}>
            <strong>{row.name}</strong>
            {row.slotIndex !== null && belowName?.(row.slotIndex)}
          </div>
          <div className={styles.conditions}>
            {[...row.conditions.entries()].map(([index, condition]) => (
              <Line
                key={index}
                condition={condition}
                state={stateOf(row, condition)}
                check={checks ? checkOf(row.slot, condition, checks) : null}
              />
            ))}
            {row.slot.claims.length === 0 && row.conditions.length === 0 && <span className={styles.label}>{t('row.any')}</span>}
          </div>
        </li>
      ))}
      {words.hasUnknownTests && (
        <li className={styles.row}>
          <div className={styles.column}>{t('row.tests')}</div>
          <div className={styles.conditions}>{t('row.unknown-tests')}</div>
        </li>
      )}
      {words.named && (
        <li className={styles.row}>
          <div className={styles.column}>{t('row.owner')}</div>
          <div className={styles.conditions}>{t('row.named')}</div>
        </li>
      )}
      {words.keywords.length > 0 && (
        <li className={styles.row}>
          <div className={styles.column}>{t('row.keywords')}</div>
          <div className={styles.conditions}>{words.keywords.join(', ')}</div>
        </li>
      )}
    </ul>
  );
}

interface LineProps {
  readonly condition: Condition;
  readonly state: State | null;
  readonly check: Check | null;
}

function Line({ condition, state, check }: LineProps) {
  const { yours, drawn } = condition;
  const t = useTexts('open-requests');
  return (
    <div className={styles.condition} data-state={state}>
      {state !== null && (
        <span className={styles.mark}>
          {marks[state]}
          <VisuallyHidden>{t(`row.state.${state}`)}</VisuallyHidden>
        </span>
      )}
      <div className={styles.statement}>
        <ConditionText condition={condition} />
        {yours !== null && <div className={styles.yours}>{t('row.yours', { found: yours })}</div>}
        {check !== null && <CheckLabel check={check} />}
        {drawn !== null && <Range {...drawn} />}
      </div>
    </div>
  );
}

export function ConditionText({ condition: { label, asked } }: { readonly condition: Condition }) {
  return (
    <div className={styles.text}>
      <span className={styles.label}>{label}:</span> <span className={styles.asked}>{asked}</span>
    </div>
  );
}

export function CheckLabel({ check }: { readonly check: Check }) {
  const t = useTexts('open-requests');
  return (
    <Badge tone={check === 'proved' ? 'accent' : 'neutral'} icon={check === 'proved' ? <ShieldCheck /> : <PackageSearch />}>
      {t(`row.offer.${check}`)}
    </Badge>
  );
}

/** Says what an offer shows about a condition. */
export function ConditionState({ state }: { readonly state: Exclude<State, 'holds' | 'does-not-hold'> }) {
  const t = useTexts('open-requests');
  return (
    <div className={styles.condition} data-state={state}>
      <span className={styles.mark}>{marks[state]}</span>
      {t(`row.offer.${state}`)}
    </div>
  );
}

const percent = (share: number) => `${(share * 100).toFixed(2)}%`;
const ends = ([from, to]: Stretch) => ({ x1: percent(from), x2: percent(to), y1: '50%', y2: '50%' });

/**
 * Draws the requested range, and the range of the owner's values if it is known.
 * Screen readers skip the drawing, because the text above it has the same figures.
 */
function Range({ asked, yours }: NonNullable<Condition['drawn']>) {
  const bounds = [...new Set(asked)].filter((at) => at > 0 && at < 1);
  return (
    <svg className={styles.range} aria-hidden="true">
      <line className={styles.scale} {...ends([0, 1])} />
      <line className={styles.band} {...ends(asked)} />
      {bounds.map((at) => (
        <line key={at} className={styles.bound} {...ends([at, at])} y1="0" y2="100%" />
      ))}
      {yours !== null && <line className={styles.own} {...ends(yours)} data-point={yours[1] - yours[0] < 0.02} />}
    </svg>
  );
}
