/** Shows the details that help a buyer compare offers. Each detail is a row, and the rows of neighbouring offer cards line up. */
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { OfferView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDecimal } from '../../model/figures.ts';
import { Count, Text } from '../../ui/index.ts';
import { Period } from '../catalogue/listing-facts.tsx';
import { PastTrades } from '../catalogue/past-trades.tsx';
import { TermsName } from '../catalogue/terms-of-use.tsx';
import { isProved } from './buyer-turn.ts';
import styles from './offer-card.module.css';

export function OfferFacts({ offer }: { readonly offer: OfferView }) {
  const t = useTexts('catalogue');
  const { data, isError } = useCall('market.stated', { offerId: offer.offerId });
  const absent = data !== undefined ? t('notStated') : isError ? t('unknown') : '…';
  const facts = [
    { label: t('period'), value: data?.extent ? <Period period={data.extent.period} /> : absent },
    { label: t('rows'), value: data?.extent ? <Count value={data.extent.rows} /> : absent },
    { label: t('terms.title'), value: data ? <TermsName terms={data.terms} /> : absent },
    { label: t('past.title'), value: <PastTrades owner={offer.owner} /> },
    { label: t('provedOn'), value: <ProvedColumns offer={offer} /> },
  ];
  return (
    <dl className={styles.facts}>
      {facts.map(({ label, value }) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/**
 * Lists the columns that the owner's proof is about, each with the precision of its values.
 * The buyer needs to know the precision, because a coarsely rounded value can meet a condition that the exact value narrowly misses.
 */
function ProvedColumns({ offer }: { readonly offer: OfferView }) {
  const t = useTexts('requirements');
  const language = useLanguage();
  if (!isProved(offer)) return t('verdict.unproved');
  if (offer.answer === null) return t('verdict.unnamed');
  return offer.answer.map(({ title, unit, decimals, rounded }, slot) => {
    const values = { column: title, step: localDecimal(stepOf(decimals), language), unit: unitForPeople(unit) };
    const key = `${slot} ${title}`;
    return (
      <Text key={key}>{offer.words?.slots[slot]?.kind === 'number' ? t(rounded ? 'verdict.rounded' : 'verdict.step', values) : title}</Text>
    );
  });
}

function stepOf(decimals: number): string {
  return decimals <= 0 ? `1${'0'.repeat(-decimals)}` : `0.${'0'.repeat(decimals - 1)}1`;
}
