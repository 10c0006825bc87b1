/** The page on which an owner sells a dataset. Beside the form, it shows the listing as a buyer will see it. */

import type { ReactNode } from 'react';
import { previewLevels } from '../../../core/dataset/table/preview-shape.ts';
import type { OwnListingView, PricedView } from '../../../core/features/listings/operations/listings.ts';
import { orderedConditions, splitTests } from '../../../core/features/listings/rules/listed-tests.ts';
import { audienceOf, factsDisclosedBy } from '../../../core/program/operations/holders.ts';
import { TITLE_LENGTH_MAX } from '../../../core/proofs/conditions/requirement.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { type Task, useCall, useTask } from '../../api/client.ts';
import { DraftForm, DraftNotice, OutsideDraftForm, useDiscardForm, useField } from '../../app/drafts.tsx';
import { useNextScreen } from '../../app/next-screen.ts';
import { useProfile } from '../../app/state.tsx';
import { UsesCoins, useLanguage, useTexts } from '../../app/texts.ts';
import { keywordsOf } from '../../model/keywords.ts';
import { Checkbox, ConfirmButton, Notice, Page, PageHeader, Query, Select, Stack, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { useConsentFacts } from '../authorities/trust.tsx';
import { DatasetTerms } from '../catalogue/dataset-terms.tsx';
import { ListingBody } from '../catalogue/listing-body.tsx';
import { EarlierVersionNotice } from '../datasets/dataset-versions.tsx';
import { UnknownZone } from '../datasets/unknown-zone.tsx';
import type { ColumnTests } from '../my-requests/column-tests.ts';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { Together } from '../previews/preview-choice.tsx';
import { Readings } from '../previews/preview-content.tsx';
import { useIsOffline } from '../queue/use-queue.ts';
import { useOwnListing } from './dataset-price.tsx';
import { usePriceText } from './facts.tsx';
import { AdmitsField, CheckField, CoinsField, DescriptionField, Fields } from './fields.tsx';
import { useKeepSelling } from './keep-selling.tsx';
import { PromiseFields } from './promise-fields.tsx';
import { buildListingRequest, conditionsIn, isCheckedOnDelivery, type SaleDraft, type Suggestion, saleDraftOf } from './sale-draft.ts';
import { initialTests, readTests } from './sale-tests.ts';
import styles from './sell-page.module.css';
import { SoldData } from './sold-data.tsx';
import { TestFields } from './test-fields.tsx';
import { weiOf } from './typed.ts';

export function SellPage({ datasetId }: { readonly datasetId: string }) {
  const t = useTexts('listings');
  const ofDatasets = useTexts('datasets');
  const found = useCall('dataset.get', { datasetId });
  const suggestion = useCall('listing.suggest', { datasetId });
  const { result, listed } = useOwnListing(datasetId);
  const form = (dataset: DatasetView) =>
    dataset.isZoneUnknown ? (
      <UnknownZone dataset={dataset} />
    ) : (
      <Query result={suggestion}>{(suggested) => <SaleForm dataset={dataset} suggested={suggested} listed={listed} />}</Query>
    );
  return (
    <Page width="wide">
      <PageHeader
        title={t(listed === null ? 'sell.title' : 'sell.change')}
        back={{ to: `/datasets/${datasetId}`, label: found.data?.name ?? ofDatasets('detail') }}
      />
      <DraftForm>
        <Stack gap={4}>
          {found.data && <EarlierVersionNotice dataset={found.data} />}
          <Query result={result}>{() => <Query result={found}>{form}</Query>}</Query>
        </Stack>
      </DraftForm>
    </Page>
  );
}

interface Sale {
  readonly dataset: DatasetView;
  readonly suggested: Suggestion;
  readonly listed: OwnListingView | null;
}

interface Drafted extends Sale {
  readonly draft: SaleDraft;
  readonly tests: ReturnType<typeof useSaleTests>;
}

/** `columns` and `tested` are undefined until the dataset's columns have been tested. */
function useSaleTests({ dataset, listed }: Sale, draft: SaleDraft) {
  const language = useLanguage();
  const mark = decimalMarkOf(language);
  const result = useCall('listing.suggestTests', { datasetId: dataset.datasetId });
  const running = listed && (listed.priced.testedConditions ?? listed.priced.conditions);
  const initial = result.data && initialTests(result.data.columns, running, mark);
  const columns = initial?.map((column, index) => ({ ...column, tests: draft.tests?.[index] ?? column.tests }));
  return { result, columns, tested: columns && readTests(conditionsIn(draft, language) ?? draft.conditions, columns, mark) };
}

/** Returns the conditions as a buyer's order would have them, if they have tests. */
function orderedTests({ result, tested }: Drafted['tests'], everyReading: boolean): Pick<PricedView, 'testedConditions'> {
  const promise = tested?.conditions && splitTests(tested.conditions);
  if (!promise?.tests) return {};
  const testRecords = result.data?.testRecords;
  return { testedConditions: { ...orderedConditions({ ...promise, everyReading }), ...(testRecords && { testRecords }) } };
}

function usePlannedPreview({ datasetId }: DatasetView, { preview }: SaleDraft) {
  const planned = useCall('offer.planPreview', { datasetId, cut: {}, level: preview ?? 'chart' }, { enabled: preview !== null });
  return preview === null ? null : planned;
}

function SaleForm(sale: Sale) {
  const language = useLanguage();
  const [draft, setDraft] = useField('sale.draft', () => saleDraftOf(sale.suggested, sale.listed, language));
  const tests = useSaleTests(sale, draft);
  const isOffline = useIsOffline();
  const adding = useTask(isOffline ? 'queue.listing' : 'listing.add');
  const selling = useKeepSelling(sale.dataset);
  const delegate = useProfile()?.delegate;
  const seller = sale.listed?.owner ?? (selling.isWanted ? delegate : null) ?? sale.dataset.owner;
  const change = (changed: Partial<SaleDraft>) => {
    // The error covers part of the form, so hide it as soon as the owner edits a field.
    if (adding.error !== null) adding.reset();
    setDraft((before) => ({ ...before, ...changed }));
  };
  return (
    <div>
      <div className={styles.columns}>
        <SaleFields
          {...sale}
          draft={draft}
          tests={tests}
          change={change}
          consent={<UsesCoins value>{selling.field(draft.price)}</UsesCoins>}
        />
        <BuyersView {...sale} seller={seller} draft={draft} tests={tests} />
      </div>
      <Publish {...sale} draft={draft} tests={tests} adding={adding} keepsSelling={selling.isWanted} />
    </div>
  );
}

interface SaleFieldsProps extends Drafted {
  readonly change: (changed: Partial<SaleDraft>) => void;
  readonly consent: ReactNode;
}

function SaleFields({ dataset, suggested, listed, draft, tests, change, consent }: SaleFieldsProps) {
  const t = useTexts('listings');
  const ofCatalogue = useTexts('catalogue');
  const ofPreviews = useTexts('previews');
  const together = usePlannedPreview(dataset, draft)?.data?.together;
  const consentFacts = useConsentFacts(t('sell.stop'), { isPublic: draft.admits === 'all', dataset });
  const level = draft.preview ?? 'none';
  const { result, columns, tested } = tests;
  const changeTests = (changed: readonly ColumnTests[]) => change({ tests: changed });
  return (
    <Stack gap={4}>
      <DraftNotice />
      <SoldData dataset={dataset} file={suggested.original} hasFile={draft.original} onFile={(original) => change({ original })} />
      {listed?.suspended === 'corrected' && (
        <Checkbox isSelected={draft.uncorrected} onChange={(uncorrected) => change({ uncorrected })} help={t('uncorrected.help')}>
          {t('uncorrected')}
        </Checkbox>
      )}
      <Fields>
        <CoinsField label={t('price')} value={draft.price} onChange={(price) => change({ price })} help={t('price.help')} autoFocus />
        <AdmitsField
          value={draft.admits}
          onChange={(admits) => change({ admits })}
          approval={{ value: draft.needsApproval, onChange: (needsApproval) => change({ needsApproval }) }}
        />
      </Fields>
      {consentFacts.map(({ label, value }) => (
        <div key={label}>
          <Text strong>{label}</Text>
          {value}
        </div>
      ))}
      {listed === null && consent}
      <Select
        label={ofPreviews('choice')}
        value={level}
        onChange={(id) => change({ preview: previewLevels.find((each) => each === id) ?? null })}
        options={['none', ...previewLevels].map((id) => ({ id, label: ofPreviews(`level.${id}`) }))}
        help={[ofPreviews(`level.${level}.text`), ...(level === 'none' ? [] : [t('sell.times')])].join(' ')}
      />
      {together && <Together together={together} />}
      <TextField
        label={ofCatalogue('entryTitle')}
        value={draft.title}
        onChange={(title) => change({ title })}
        maxLength={TITLE_LENGTH_MAX}
      />
      <DescriptionField value={draft.description} onChange={(description) => change({ description })} />
      <OutsideDraftForm>
        <DatasetTerms datasetId={dataset.datasetId} />
      </OutsideDraftForm>
      <Disclosure title={t('promises.own')}>
        <PromiseFields
          words={draft.conditions}
          leftOut={draft.leftOut}
          onChange={(leftOut) => change({ leftOut })}
          typed={draft.bounds}
          onType={(bounds) => change({ bounds })}
        />
      </Disclosure>
      {columns?.length !== 0 && (
        <Disclosure title={t('tests')} isOpen>
          <Query result={result}>
            {() => columns && tested && <TestFields columns={columns} problems={tested.problems} onChange={changeTests} />}
          </Query>
        </Disclosure>
      )}
      <Disclosure title={t('more')} gap={3}>
        <CheckField value={isCheckedOnDelivery(draft, tested, dataset.rows)} onChange={(checkOnDelivery) => change({ checkOnDelivery })} />
        <TextField
          label={ofCatalogue('keywords')}
          value={draft.keywords}
          onChange={(keywords) => change({ keywords })}
          help={ofCatalogue('keywordsHelp')}
        />
      </Disclosure>
    </Stack>
  );
}

function BuyersView({ dataset, suggested: { entry, outliers }, listed, draft, tests, seller }: Drafted & { readonly seller: string }) {
  const t = useTexts('listings');
  const language = useLanguage();
  const priceOf = usePriceText();
  const planned = usePlannedPreview(dataset, draft);
  const { data: terms = entry.terms } = useCall('terms.attached', { datasetId: dataset.datasetId });
  const price = weiOf(draft.price, language);
  const everyReading = !isCheckedOnDelivery(draft, tests.tested, dataset.rows);
  const promised = {
    description: draft.description.trim(),
    conditions: conditionsIn(draft, language) ?? draft.conditions,
    everyReading,
    ...orderedTests(tests, everyReading),
    outliers: listed?.priced.outliers ?? outliers,
    feed: null,
    recordWithinSeconds: null,
  };
  return (
    <section aria-label={t('sell.seen')} className={styles.listing}>
      <h2>{t('sell.seen')}</h2>
      <Stack gap={4}>
        <div>
          <Text size="large" strong>
            {draft.title}
          </Text>
          <Text size="large" tone="quiet" strong>
            {price === null ? t('sell.noPrice') : priceOf(price)}
          </Text>
        </div>
        <ListingBody listing={{ ...entry, terms, keywords: keywordsOf(draft.keywords) }} priced={promised} owner={seller}>
          {planned && <Query result={planned}>{({ preview }) => <Readings preview={preview} />}</Query>}
        </ListingBody>
      </Stack>
    </section>
  );
}

function Publish({
  dataset,
  listed,
  draft,
  tests,
  adding,
  keepsSelling,
}: Drafted & { readonly keepsSelling: boolean; readonly adding: Task<'listing.add' | 'queue.listing'> }) {
  const t = useTexts('listings');
  const ofHolders = useTexts('holders');
  const openNext = useNextScreen();
  const discard = useDiscardForm();
  const planned = usePlannedPreview(dataset, draft);
  const sale = buildListingRequest(draft, tests.tested, useLanguage());
  const { datasetId } = dataset;
  // Publishing waits until the preview has loaded, so the owner has seen what becomes public.
  const missing = typeof sale === 'string' ? sale : planned !== null && planned.data === undefined ? 'preview' : null;
  const isQueuing = adding.channel === 'queue.listing';
  const replaces = listed && { listingId: listed.priced.listingId, version: listed.priced.version };
  const publish = () =>
    typeof sale !== 'string' &&
    adding.start({ datasetId, ...sale, keepsSelling, ...(isQueuing && { replaces }) }, () => {
      discard();
      openNext(`/datasets/${datasetId}/sale`, { replace: true });
    });
  return (
    <div className={styles.publish}>
      <TaskProgress task={adding} />
      {isQueuing && <Notice kind="neutral">{t('sell.offline')}</Notice>}
      <div className={styles.decision}>
        <Text tone="quiet">{t(missing === null ? 'price.consequence' : `sell.missing.${missing}`)}</Text>
        <ConfirmButton
          label={t('publish')}
          kind="primary"
          busy={adding.running}
          isDisabled={missing !== null}
          title={ofHolders('publish.title', { title: draft.title })}
          onConfirm={() => void publish()}
        >
          <Text strong>{ofHolders(`publish.${audienceOf({ step: 'listing', admits: draft.admits })}`)}</Text>
          {factsDisclosedBy('listing', draft.preview).map((fact) => (
            <p key={fact}>{ofHolders(`fact.${fact}`)}</p>
          ))}
          <Text tone="quiet">{ofHolders('publish.after')}</Text>
        </ConfirmButton>
      </div>
    </div>
  );
}
