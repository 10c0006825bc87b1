/** The facts that owners and buyers both read about a listing: its price, its rhythm and its promises. */
import type { CadenceView, PricedView } from '../../../core/operations/listings.ts';
import type { RequirementWordsView } from '../../../core/operations/requests.ts';
import { boundOf } from '../../../core/proofs/conditions/words.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { type Claim, figureText, requirementSentence, type Slot } from '../../model/requirement-sentence.ts';
import { formatCoins, type KeyValue } from '../../ui/index.ts';
import styles from './listings.module.css';

/** Returns a function that gives "Free", "5 coins" or, for a feed, "0.1 coins per hour". */
export function usePriceText(): (price: string, cadence?: CadenceView | null) => string {
  const t = useTexts('listings');
  const language = useLanguage();
  return (wei, cadence = null) => {
    if (wei === '0') return t('price.free');
    const price = formatCoins(wei, language);
    if (cadence === null) return t('price.once', { price });
    if (cadence.periodSeconds === 3600) return t('price.hour', { price });
    if (cadence.periodSeconds === 86_400) return t('price.day', { price });
    return t('price.period', { price, period: localDuration(cadence.periodSeconds * 1000, language).replaceAll(' ', '\u00a0') });
  };
}

/** Returns a function that gives the clauses of conditions. It omits keywords, because a proof says nothing about them. */
export function useClauses(): (words: RequirementWordsView) => string[] {
  const t = useTexts('open-requests');
  const language = useLanguage();
  return (words) => {
    // A count of times is a count of rows, and people read it as that.
    const isRows = ({ kind }: Slot, claim: Claim) => kind === 'time' && claim.fact === 'values' && 'atLeast' in claim;
    const rows = words.slots.flatMap((slot) => slot.claims.filter((claim) => isRows(slot, claim)));
    const slots = words.slots.flatMap((slot) => {
      const claims = slot.claims.filter((claim) => !isRows(slot, claim));
      return claims.length === 0 && slot.claims.length > 0 ? [] : { ...slot, claims };
    });
    const parts = requirementSentence({ ...words, slots, keywords: [] }, (key, values) => t(key, values ?? {}), language);
    const counts = rows.map((claim) => t('sentence.rows', { rows: figureText(claim, '', language), count: Number(boundOf(claim)) }));
    return [...new Set([...parts.map(({ text }) => text), ...counts])];
  };
}

export function Lines({ lines }: { readonly lines: readonly string[] }) {
  return (
    <ul className={styles.lines}>
      {[...new Set(lines)].map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  );
}

/** Returns functions that give rows for a KeyValueList. */
export function useFacts() {
  const t = useTexts('listings');
  const ofRequests = useTexts('my-requests');
  const language = useLanguage();
  const clausesOf = useClauses();
  return {
    promises: (conditions: RequirementWordsView): KeyValue => ({ label: t('promises'), value: <Lines lines={clausesOf(conditions)} /> }),
    check: ({ everyReading }: Pick<PricedView, 'everyReading'>): KeyValue => ({
      label: ofRequests('check'),
      value: t(everyReading ? 'check.proofs' : 'check.delivery'),
    }),
    cadence: ({ periodSeconds, zone, every }: CadenceView): KeyValue[] => [
      { label: t('period'), value: localDuration(periodSeconds * 1000, language), ...(zone !== null && { help: t('zone', { zone }) }) },
      {
        label: t('rows'),
        value:
          every === null ? t('rows.all') : t('rows.every', { take: t(`take.${every.take}`), every: localDuration(every.ms, language) }),
      },
    ],
  };
}
