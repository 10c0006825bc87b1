/** Answers "Who has this data?": everybody who can read any of a dataset's versions and parts, and what the owner can still stop. */
import { useState } from 'react';
import { Link } from 'wouter';
import { isFree } from '../../../core/base/coins.ts';
import {
  audienceOf,
  type DisclosureView,
  factsDisclosedBy,
  type HoldersView,
  type HolderView,
} from '../../../core/program/operations/holders.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { localeOf } from '../../../electron/language.ts';
import { shareRoute } from '../../app/item-routes.ts';
import { UsesCoins, useLanguage, useTexts } from '../../app/texts.ts';
import {
  Button,
  classNames,
  Hint,
  Notice,
  Pager,
  PersonName,
  Price,
  Row,
  Section,
  Stack,
  StateBadge,
  TableHead,
  Text,
  Time,
} from '../../ui/index.ts';
import { TermsName } from '../catalogue/terms-of-use.tsx';
import { StopSelling } from '../listings/dataset-price.tsx';
import { TakeBack } from '../my-offers/offer-detail.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { zoneName, zoneOfDataset } from '../parts/part-draft.ts';
import { useIsOffline } from '../queue/use-queue.ts';
import { ShareBadge } from '../shares/facts.tsx';
import { EndShare } from '../shares/share-detail.tsx';
import { useShares } from '../shares/use-shares.ts';
import facts from './dataset-facts.module.css';
import styles from './dataset-holders.module.css';
import { DeleteDialog } from './delete-dialog.tsx';
import { WideTable } from './wide-table.tsx';

const PAGE_SIZE = 10;
const COLUMNS_SHOWN = 6;

type Reader = HolderView | DisclosureView;

export function DatasetHolders({ dataset, holders }: { readonly dataset: DatasetView; readonly holders: HoldersView }) {
  const t = useTexts('holders');
  const ofLibrary = useTexts('library');
  const { recipients, onOffer, unsold, disclosed, covered } = holders;
  const table = (label: string, rows: readonly Reader[]) => <HolderTable label={label} rows={rows} dataset={dataset} />;
  return (
    <>
      {useIsOffline() && <Notice kind="neutral">{t('offline')}</Notice>}
      {dataset.isFromSource && <Notice kind="neutral">{ofLibrary('sees.feeds')}</Notice>}
      <Section title={t('recipients')}>
        {recipients.length === 0 ? <Text tone="quiet">{t('recipients.none')}</Text> : table(t('recipients.table'), recipients)}
      </Section>
      <Section title={t('onOffer')} lead={covered.some(({ version }) => version > 1) ? t('versions.stay') : undefined}>
        {onOffer.length === 0 ? <Text tone="quiet">{t('onOffer.none')}</Text> : table(t('onOffer.table'), onOffer)}
      </Section>
      {unsold.length > 0 && (
        <Section title={t('unsold')} lead={t('unsold.lead')}>
          {table(t('unsold.table'), unsold)}
        </Section>
      )}
      {disclosed.length > 0 && (
        <Section title={t('disclosed')} lead={t('disclosed.lead')}>
          {table(t('disclosed.table'), disclosed)}
        </Section>
      )}
    </>
  );
}

interface TableProps {
  readonly label: string;
  readonly rows: readonly Reader[];
  readonly dataset: DatasetView;
}

function HolderTable({ label, rows, dataset }: TableProps) {
  const t = useTexts('holders');
  const [chosenOffset, setOffset] = useState(0);
  const offset = chosenOffset < rows.length ? chosenOffset : 0;
  const headings = ['who', 'version', 'columns', 'period', 'date', ...(rows.some((row) => 'step' in row) ? [] : ['terms'])];
  return (
    <Stack gap={2}>
      <WideTable label={label}>
        <table className={classNames(facts.columns, styles.holders)}>
          <TableHead titles={headings.map((column) => t(`column.${column}`))} />
          <tbody>
            {rows.slice(offset, offset + PAGE_SIZE).map((holder, index) => (
              <HolderRow
                key={`${holder.offerId ?? holder.shareId ?? holder.listingId} ${holder.member} ${'step' in holder && holder.step + index}`}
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

function HolderRow({ holder, dataset }: { readonly holder: Reader; readonly dataset: DatasetView }) {
  const t = useTexts('holders');
  const { version, partName, columns, hasOriginal, period, atMs, price, state, terms, preview } = holder;
  const zone = zoneOfDataset(dataset);
  const times = new Intl.DateTimeFormat(localeOf[useLanguage()], { dateStyle: 'medium', timeStyle: 'short', timeZone: zoneName(zone) });
  const titles = columns?.join(', ') ?? '—';
  const seen = 'step' in holder ? factsDisclosedBy(holder.step, preview).map((fact) => t(`fact.${fact}`)) : null;
  const note = (text: string) => <Hint>{text}</Hint>;
  const soldAt = state === 'paid' && atMs !== null ? atMs / 1000 : undefined;
  return (
    <>
      <tr>
        <th scope="row" className={styles.wraps}>
          {'step' in holder ? <Audience disclosure={holder} dataset={dataset} /> : <Who holder={holder} />}
        </th>
        <td>{version}</td>
        <td className={styles.wraps}>
          {columns && columns.length > COLUMNS_SHOWN ? (
            <Disclosure title={t('columns', { count: columns.length })}>{titles}</Disclosure>
          ) : (
            titles
          )}
          {hasOriginal && note(t('original'))}
          {partName !== null && note(t('part', { name: partName }))}
        </td>
        <td>
          <p>{period === null ? '—' : `${times.format(period.firstMs)} –`}</p>
          {period !== null && times.format(period.lastMs)}
          {period !== null && note(zone.place)}
        </td>
        <td>{atMs === null ? '—' : <Time ms={atMs} />}</td>
        {seen === null && (
          <td className={styles.wraps}>
            {price !== null && <Price wei={price} at={state === null || state === 'open' ? 'now' : soldAt} />}
            {terms === null ? note(t('no-terms')) : <TermsName terms={terms} />}
            {preview && <p>{t(`fact.preview-${preview}`)}</p>}
          </td>
        )}
      </tr>
      {seen !== null && (
        <tr className={styles.seen}>
          <td colSpan={5}>{t('sees', { facts: seen.join(' · ') })}</td>
        </tr>
      )}
    </>
  );
}

/** An upload without a seal goes only with its dataset, so the owner deletes that of a part on the part's page. */
function Audience({ disclosure, dataset }: { readonly disclosure: DisclosureView; readonly dataset: DatasetView }) {
  const t = useTexts('holders');
  const [isDeleting, setDeleting] = useState(false);
  const { datasetId, step, title, state } = disclosure;
  const version = dataset.versions.find((each) => each.datasetId === datasetId);
  const scope = version && dataset.versions.length > 1 && { version };
  return (
    <Stack gap={1}>
      {t(`audience.${audienceOf(disclosure)}`)}
      <Hint>{t(state === 'ended' ? 'step.ended' : `step.${step}`, { title })}</Hint>
      {step === 'upload' && state === 'open' && version && <Button onPress={() => setDeleting(true)}>{t('delete-upload')}</Button>}
      {isDeleting && <DeleteDialog datasets={[dataset]} {...scope} onClose={() => setDeleting(false)} />}
    </Stack>
  );
}

/** Names the buyer or partner, with a link to the offer, the listing or the share. */
function Who({ holder }: { readonly holder: HolderView }) {
  const t = useTexts('holders');
  const ofListings = useTexts('listings');
  const { datasetId, offerId, listingId, shareId, member, title, admits, state, price } = holder;
  const share = useShares().all.find((each) => each.shareId === shareId);
  const route = shareId ? shareRoute(shareId, 'owner') : offerId ? `/grants/${offerId}` : `/datasets/${datasetId}/sale`;
  return (
    <Stack gap={1}>
      {member === null ? admits ? ofListings(`admits.${admits}`) : title : <PersonName address={member} side="consumer" plain />}
      {admits && <Hint>{title}</Hint>}
      <Row wrap>
        <Link to={route}>{t(shareId ? 'kind.share' : offerId ? 'kind.offer' : 'kind.listing')}</Link>
        {state === null ? (
          share && <ShareBadge share={share} />
        ) : (
          <UsesCoins value={price === null || !isFree(price)}>
            <StateBadge state={state === 'none' ? 'drafted' : state} />
          </UsesCoins>
        )}
        {admits && listingId && <StopSelling listingId={listingId} />}
        {state === 'open' && offerId && listingId === null && <TakeBack offerId={offerId} isButton />}
        {share && state === null && <EndShare share={share} />}
      </Row>
    </Stack>
  );
}
