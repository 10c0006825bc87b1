/** Answers "Who has this data?": the buyers and partners of all versions of a dataset, and what is on offer now. */
import { useState } from 'react';
import { Link } from 'wouter';
import { isFree } from '../../../core/base/coins.ts';
import type { HoldersView, HolderView } from '../../../core/program/operations/holders.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { localeOf } from '../../../electron/language.ts';
import { shareRoute } from '../../app/item-routes.ts';
import { UsesCoins, useLanguage, useTexts } from '../../app/texts.ts';
import { classNames, Hint, Notice, Pager, PersonName, Price, Row, Section, Stack, StateBadge, Text, Time } from '../../ui/index.ts';
import { TermsName } from '../catalogue/terms-of-use.tsx';
import { zoneName, zoneOfDataset } from '../parts/part-draft.ts';
import { useIsOffline } from '../queue/use-queue.ts';
import { ShareBadge } from '../shares/facts.tsx';
import { useShares } from '../shares/use-shares.ts';
import facts from './dataset-facts.module.css';
import styles from './dataset-holders.module.css';
import { WideTable } from './wide-table.tsx';

const PAGE_SIZE = 10;
const COLUMNS_SHOWN = 6;

export function DatasetHolders({ dataset, holders }: { readonly dataset: DatasetView; readonly holders: HoldersView }) {
  const t = useTexts('holders');
  const { recipients, onOffer, unsold, covered } = holders;
  const hasVersions = covered.some(({ version }) => version > 1);
  const table = (label: string, rows: readonly HolderView[]) => <HolderTable label={label} rows={rows} dataset={dataset} />;
  return (
    <>
      {useIsOffline() && <Notice kind="neutral">{t('offline')}</Notice>}
      <Section title={t('recipients')}>
        {recipients.length === 0 ? <Text tone="quiet">{t('recipients.none')}</Text> : table(t('recipients.table'), recipients)}
      </Section>
      <Section title={t('onOffer')} lead={hasVersions ? t('versions.stay') : undefined}>
        {onOffer.length === 0 ? <Text tone="quiet">{t('onOffer.none')}</Text> : table(t('onOffer.table'), onOffer)}
      </Section>
      {unsold.length > 0 && (
        <Section title={t('unsold')} lead={t('unsold.lead')}>
          {table(t('unsold.table'), unsold)}
        </Section>
      )}
    </>
  );
}

interface TableProps {
  readonly label: string;
  readonly rows: readonly HolderView[];
  readonly dataset: DatasetView;
}

function HolderTable({ label, rows, dataset }: TableProps) {
  const t = useTexts('holders');
  const [chosenOffset, setOffset] = useState(0);
  const offset = chosenOffset < rows.length ? chosenOffset : 0;
  return (
    <Stack gap={2}>
      <WideTable label={label}>
        <table className={classNames(facts.columns, styles.holders)}>
          <thead>
            <tr>
              {['who', 'version', 'columns', 'period', 'date', 'terms'].map((column) => (
                <th key={column} scope="col">
                  {t(`column.${column}`)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.slice(offset, offset + PAGE_SIZE).map((holder) => (
              <HolderRow
                key={`${holder.offerId ?? holder.shareId ?? holder.listingId} ${holder.member}`}
                holder={holder}
                dataset={dataset}
              />
            ))}
          </tbody>
        </table>
      </WideTable>
      <Pager label={t('pages', { label })} offset={offset} limit={PAGE_SIZE} total={rows.length} onOffset={setOffset} />
    </Stack>
  );
}

function HolderRow({ holder, dataset }: { readonly holder: HolderView; readonly dataset: DatasetView }) {
  const t = useTexts('holders');
  const { version, partName, columns, hasOriginal, period, atMs, price, state, terms } = holder;
  const zone = zoneOfDataset(dataset);
  const times = new Intl.DateTimeFormat(localeOf[useLanguage()], { dateStyle: 'medium', timeStyle: 'short', timeZone: zoneName(zone) });
  const shown = columns?.slice(0, COLUMNS_SHOWN).join(', ') ?? '—';
  const more = (columns?.length ?? 0) - COLUMNS_SHOWN;
  const note = (text: string) => <Hint>{text}</Hint>;
  const soldAt = state === 'paid' && atMs !== null ? atMs / 1000 : undefined;
  return (
    <tr>
      <th scope="row" className={styles.wraps}>
        <Who holder={holder} />
      </th>
      <td>{version}</td>
      <td className={styles.wraps}>
        {more > 0 ? t('more', { shown, more }) : shown}
        {hasOriginal && note(t('original'))}
        {partName !== null && note(t('part', { name: partName }))}
      </td>
      <td>
        <p>{period === null ? '—' : `${times.format(period.firstMs)} –`}</p>
        {period !== null && times.format(period.lastMs)}
        {period !== null && note(zone.place)}
      </td>
      <td>{atMs === null ? '—' : <Time ms={atMs} />}</td>
      <td className={styles.wraps}>
        {price !== null && <Price wei={price} at={state === null || state === 'open' ? 'now' : soldAt} />}
        {terms === null ? note(t('no-terms')) : <TermsName terms={terms} />}
      </td>
    </tr>
  );
}

/** Names the buyer or partner, with a link to the offer, the listing or the share. */
function Who({ holder }: { readonly holder: HolderView }) {
  const t = useTexts('holders');
  const { datasetId, offerId, shareId, member, title, state, price } = holder;
  const share = useShares().all.find((each) => each.shareId === shareId);
  const route = shareId ? shareRoute(shareId, 'owner') : offerId ? `/grants/${offerId}` : `/datasets/${datasetId}/sale`;
  return (
    <Stack gap={1}>
      {member === null ? title : <PersonName address={member} side="consumer" plain />}
      <Row wrap>
        <Link to={route}>{t(shareId ? 'kind.share' : offerId ? 'kind.offer' : 'kind.listing')}</Link>
        {state === null ? (
          share && <ShareBadge share={share} />
        ) : (
          <UsesCoins value={price === null || !isFree(price)}>
            <StateBadge state={state === 'none' ? 'drafted' : state} />
          </UsesCoins>
        )}
      </Row>
    </Stack>
  );
}
