/**
 * The page on which an owner starts a feed, which sells a source's readings period by period.
 * The owner chooses the series (sensors), the period, the conditions and the price, or loads a buyer's template that fixes the feed's
 * shape. While the owner types, the page shows the plan: a dry run that says which past periods would have sold, and what becomes public.
 */

import { useQueryClient } from '@tanstack/react-query';
import { type FeedPlanView, type FeedView, feedDeposits } from '../../../core/features/feeds/operations/feeds.ts';
import { useCall, useTask } from '../../api/client.ts';
import { DraftNotice, useDiscardForm, useField } from '../../app/drafts.tsx';
import { feedRoute } from '../../app/item-routes.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { roughDuration } from '../../model/rough-duration.ts';
import {
  Button,
  ButtonRow,
  Card,
  Checkbox,
  ErrorPanel,
  type KeyValue,
  KeyValueList,
  LinesNotice,
  LinkButton,
  Notice,
  NumberSelect,
  Page,
  PageHeader,
  Row,
  Section,
  Select,
  Skeleton,
  Stack,
  TaskProgress,
  Text,
  TextField,
  usePriceText,
} from '../../ui/index.ts';
import { useConsentFacts } from '../authorities/trust.tsx';
import { Lines, useFacts, usePriceText as usePeriodPrice } from '../listings/facts.tsx';
import { AdmitsField, CheckField, CoinsField, DescriptionField, Fields } from '../listings/fields.tsx';
import { useKeepRunningChoice } from '../listings/keep-running.tsx';
import { PeriodStrip } from '../listings/period-strip.tsx';
import { weiOf } from '../listings/typed.ts';
import type { TickedSeries } from '../machines/connect-machine.tsx';
import { SupplyLinks } from '../supplies/supply-links.tsx';
import { CompletenessFields } from './completeness-fields.tsx';
import {
  emptyFeed,
  type FeedDraft,
  hasDeadline,
  plannedChoice,
  settingsOf,
  withRanges,
  withTakes,
  withTitles,
  zoneOfDays,
} from './feed-draft.ts';
import { feedRowsMs, PeriodField, RowFields, SettingFields } from './feed-settings.tsx';
import { parseHoursDraft } from './hours-draft.ts';
import { shownPeriod } from './periods.ts';
import { draftOf, SERIES_REFRESH_MS, SeriesPicker } from './series-picker.tsx';
import { SourceProblems } from './source-problems.tsx';
import { TemplateMatches, useSentSeriesFact, useTemplateFacts, useTemplateFile } from './template-fields.tsx';
import { TermsField } from './terms-field.tsx';
import { FeedTestFields } from './test-fields.tsx';
import { type SuggestedPlan, useSuggestedPlan } from './use-plan.ts';
import { HoursFields } from './working-hours.tsx';

const deadlinesSeconds = [7200, 21_600, 86_400, 259_200, 604_800];
/** If more series than this were selected at the machine, the form starts with none selected, because each one adds four fields. */
const TICKED_MAX = 100;

interface Editing {
  readonly draft: FeedDraft;
  readonly change: (change: Partial<FeedDraft>) => void;
}

interface NewFeedProps {
  readonly sources: readonly string[];
  readonly first: string;
  /** The series that the user has just selected on the page "Connect a machine". */
  readonly ticked: readonly TickedSeries[];
}

export function NewFeed({ sources, first, ticked }: NewFeedProps) {
  const t = useTexts('feeds');
  const [draft, setDraft] = useField<FeedDraft>('feed.draft', () => ({
    ...emptyFeed(first),
    columns: ticked.length > TICKED_MAX ? [] : withTitles(ticked.map(draftOf), 'machine'),
  }));
  const change = (changed: Partial<FeedDraft>) => setDraft((before) => ({ ...before, ...changed }));
  const { name, source, columns, template, matches } = draft;
  const needsApproval = draft.needsApproval || draft.admits === 'approved';
  const opening = useTemplateFile((read) => change({ template: read, matches: [], admits: 'link', needsApproval }));
  const awaited = useAwaited(draft, template === null && ticked.length > 0 && ticked.length <= TICKED_MAX && source === first);
  const choice = plannedChoice(draft, useLanguage());
  const planning = useSuggestedPlan(awaited.length === 0 ? choice : null, draft);
  return (
    <Page width="narrow">
      <PageHeader
        title={t('new')}
        back={{ to: '/feeds', label: t('title') }}
        actions={
          <>
            <Button busy={opening.isPending} onPress={() => (template === null ? opening.mutate() : change({ template: null }))}>
              {t(template === null ? 'template.use' : 'template.remove')}
            </Button>
            <LinkButton to="/feeds/new-source">{t('source.add')}</LinkButton>
          </>
        }
      />
      <Stack gap={8}>
        <DraftNotice />
        <ErrorPanel error={opening.error} compact />
        <SupplyLinks source={source} />
        <Fields>
          <TextField label={t('name')} value={name} onChange={(typed) => change({ name: typed })} maxLength={80} help={t('name.help')} />
          <Select
            label={t('source')}
            value={source}
            onChange={(id) =>
              id !== source && change({ source: id, columns: [], matches: [], tests: [], ...(name === source && { name: id }) })
            }
            options={sources.map((id) => ({ id, label: id }))}
          />
        </Fields>
        <Section title={t('series')} lead={template ? t('template.lead', { name: template.name }) : t('series.lead')}>
          {template ? (
            <TemplateMatches
              key={source}
              source={source}
              template={template}
              matches={matches}
              onChange={(next) => change({ matches: next })}
            />
          ) : (
            <SeriesPicker
              key={source}
              source={source}
              columns={columns}
              hasIntervals={draft.everyMs > 0}
              onChange={(next) => change({ columns: next })}
            />
          )}
        </Section>
        <Rhythm draft={draft} change={change} />
        <Section title={t('hours')} lead={t('hours.lead')}>
          <HoursFields value={draft.hours} onChange={(hours) => change({ hours })} />
        </Section>
        {template === null && (
          <Section title={t('completeness')} lead={t('completeness.lead')}>
            <CompletenessFields
              value={planning.completeness}
              suggested={planning.advice?.suggestedPromise}
              periodSeconds={draft.periodSeconds}
              onChange={(changed) => change({ completeness: { ...draft.completeness, ...changed } })}
              minRows={draft.minRows}
              onMinRows={(minRows) => change({ minRows })}
            />
          </Section>
        )}
        {planning.read.columns.length > 0 && (
          <Section title={t('tests')} lead={t('tests.lead')}>
            <FeedTestFields read={planning.read} trial={planning.trial} onChange={(tests) => change({ tests })} />
          </Section>
        )}
        <Sale draft={draft} change={change} plan={planning.plan} />
        {awaited.length === 0 ? <Start draft={draft} change={change} planning={planning} /> : <Waiting name={source} awaited={awaited} />}
      </Stack>
    </Page>
  );
}

/** Returns the ticked series that have no reading yet. A feed learns only from a reading whether a series holds numbers or texts. */
function useAwaited({ source, columns }: FeedDraft, isNew: boolean): string[] {
  const { data, isError } = useCall('source.series', { name: source }, { enabled: isNew, everyMs: SERIES_REFRESH_MS });
  if (!isNew || isError) return [];
  return columns.map(({ series }) => series).filter((series) => !data?.items.some(({ name }) => name === series));
}

function Waiting({ name, awaited }: { readonly name: string; readonly awaited: readonly string[] }) {
  const t = useTexts('feeds');
  const { data: source, error } = useCall('source.get', { name }, { everyMs: SERIES_REFRESH_MS });
  return (
    <Stack gap={3}>
      <Notice title={t('plan.waiting', { names: awaited.join(', ') })}>{t('plan.waiting.text')}</Notice>
      <ErrorPanel error={error} compact />
      {source && <SourceProblems source={source} />}
    </Stack>
  );
}

function Rhythm({ draft, change }: Editing) {
  const { periodSeconds, fromMs, recordWithinSeconds, template } = draft;
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  return (
    <Section title={t('deliveries')}>
      <Fields>
        {template === null && <PeriodField value={periodSeconds} onChange={(seconds) => change({ periodSeconds: seconds })} />}
        {template === null && periodSeconds === 86_400 && (
          <Select
            label={t('midnight')}
            value={draft.hasLocalDays ? 'local' : 'utc'}
            onChange={(id) => change({ hasLocalDays: id === 'local' })}
            options={[
              { id: 'utc', label: 'UTC' },
              { id: 'local', label: zoneOfDays(draft) },
            ]}
            help={t('midnight.help')}
          />
        )}
        <Select
          label={t('from')}
          value={fromMs === null && !hasDeadline(draft) ? 'stored' : 'now'}
          isDisabled={hasDeadline(draft)}
          onChange={(id) => change({ fromMs: id === 'now' ? Date.now() : null })}
          options={['stored', 'now'].map((id) => ({ id, label: t(`from.${id}`) }))}
        />
        {template === null && <RowFields rows={draft} rowsMs={feedRowsMs} onChange={change} />}
        <SettingFields settings={settingsOf(draft)} onChange={(changed) => change({ settings: { ...draft.settings, ...changed } })} />
        {template === null && (
          <NumberSelect
            label={ofListings('deadline')}
            value={recordWithinSeconds ?? null}
            onChange={(seconds) => change({ recordWithinSeconds: seconds })}
            values={[null, ...deadlinesSeconds]}
            labelOf={(seconds) => (seconds === null ? t('completeness.none') : localDuration(1000 * seconds, language))}
            help={t('deadline.help')}
          />
        )}
      </Fields>
    </Section>
  );
}

function Sale({ draft, change, plan }: Editing & { readonly plan: FeedPlanView | undefined }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  return (
    <Section title={t('sale')} gap={3}>
      <Fields>
        <CoinsField label={t('price')} value={draft.price} onChange={(price) => change({ price })} help={ofListings('price.help')} />
        <AdmitsField
          value={draft.admits}
          onChange={(admits) => change({ admits })}
          approval={{ value: draft.needsApproval, onChange: (needsApproval) => change({ needsApproval }) }}
        />
      </Fields>
      <DescriptionField value={draft.description} onChange={(description) => change({ description })} />
      <Checkbox isSelected={draft.chart} onChange={(chart) => change({ chart })} help={t('chart.help')}>
        {t('chart')}
      </Checkbox>
      {draft.template === null && (
        <CheckField value={draft.checkOnDelivery ?? plan?.proofs === 0} onChange={(checkOnDelivery) => change({ checkOnDelivery })} />
      )}
      <TermsField value={draft.terms} onChange={(terms) => change({ terms })} />
    </Section>
  );
}

function Start({ draft, change, planning }: Editing & { readonly planning: SuggestedPlan }) {
  const t = useTexts('feeds');
  const language = useLanguage();
  const openNext = useNextScreen();
  const queries = useQueryClient();
  const adding = useTask('feed.add');
  const discard = useDiscardForm();
  const keep = useKeepRunningChoice(false);
  const choice = plannedChoice(draft, language);
  const { advice, plan, error, planned } = planning;
  const { description, terms, columns } = draft;
  const incomplete =
    parseHoursDraft(draft.hours) === undefined ? 'plan.unclearHours' : draft.template ? 'template.incomplete' : 'plan.incomplete';
  const ofSale = weiOf(draft.price, language) === null ? 'plan.noPrice' : terms?.trim() === '' ? 'plan.noTerms' : null;
  const missing = choice === null ? incomplete : planning.read.tests === null ? 'plan.unclearTests' : ofSale;
  const deposits = usePriceText()(String(feedDeposits(BigInt(weiOf(draft.price, language) ?? 0))));
  const consequence = weiOf(draft.price, language) === '0' ? 'plan.consequence.free' : 'plan.consequence';
  const ranged = withRanges(columns, advice?.suggested ?? [], language);
  const open = async ({ name }: FeedView) => {
    keep.save();
    discard();
    await queries.invalidateQueries({ queryKey: ['feed.list'] });
    openNext(feedRoute(name));
  };
  // The task holds the error, and TaskProgress shows it.
  const start = () => planned && adding.run({ ...planned, description, terms }).then(open, () => undefined);
  return (
    <Card title={t('plan')} gap={4}>
      {advice?.suggestedEvery && <SuggestedRows every={advice.suggestedEvery} change={change} />}
      {choice !== null && <ErrorPanel error={error} compact />}
      {choice !== null && error === null && (plan ? <Plan plan={plan} draft={draft} /> : <Skeleton lines={4} />)}
      {choice !== null && error === null && plan && <Remedies plan={plan} draft={draft} change={change} />}
      {keep.field}
      <TaskProgress task={adding} />
      {error === null && <Text tone="quiet">{t(missing ?? consequence, { deposits })}</Text>}
      <Row justify="end" wrap>
        {ranged.some((column, index) => column !== columns[index]) && (
          <Button onPress={() => change({ columns: ranged })}>{t('plan.suggest')}</Button>
        )}
        <Button
          kind="primary"
          busy={adding.running}
          isDisabled={missing !== null || planned === null || adding.value !== undefined}
          onPress={() => void start()}
        >
          {t('start')}
        </Button>
      </Row>
    </Card>
  );
}

/** Buttons that apply the changes which the plan's warnings suggest. */
function Remedies({ plan, draft, change }: Editing & { readonly plan: FeedPlanView }) {
  const t = useTexts('feeds');
  const language = useLanguage();
  const { suggestedTakes, suggestedPeriodSeconds: periodSeconds } = plan;
  if (suggestedTakes.length === 0 && periodSeconds === null) return null;
  return (
    <Row wrap>
      {suggestedTakes.length > 0 && (
        <Button size="small" onPress={() => change({ columns: withTakes(draft.columns, suggestedTakes) })}>
          {t('plan.takes')}
        </Button>
      )}
      {periodSeconds !== null && (
        <Button size="small" onPress={() => change({ periodSeconds })}>
          {t('plan.period', { period: localDuration(1000 * periodSeconds, language) })}
        </Button>
      )}
    </Row>
  );
}

function SuggestedRows({ every, change }: Pick<Editing, 'change'> & { readonly every: NonNullable<FeedPlanView['suggestedEvery']> }) {
  const t = useTexts('feeds');
  const language = useLanguage();
  const localize = useLocalizedText();
  return (
    <Notice kind="warning" gap={2}>
      <p>{localize(every.why)}</p>
      <ButtonRow size="small" onPress={() => change({ everyMs: every.ms, take: every.take })}>
        {t('plan.every', { every: localDuration(every.ms, language) })}
      </ButtonRow>
    </Notice>
  );
}

/**
 * For a feed with a template, returns summary rows that say which data is sent, to whom, and for how much.
 * The owner needs them, because the template's settings do not appear in the form.
 */
function useTemplateSummary({ template, matches, columns, admits, needsApproval, price }: FeedDraft): KeyValue[] {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const wei = weiOf(price, useLanguage());
  const priceOf = usePeriodPrice();
  const factsOf = useTemplateFacts();
  const sentSeriesFact = useSentSeriesFact();
  if (template === null) return [{ label: t('template.leaves'), value: t('plan.sent', { count: columns.length }) }];
  return [
    sentSeriesFact({ template, matches }),
    { label: ofListings('admits'), value: ofListings(`admits.${admits === 'link' && needsApproval ? 'linkApproved' : admits}`) },
    ...(wei === null ? [] : [{ label: ofListings('price'), value: priceOf(wei, template.cadence) }]),
    ...factsOf(template),
  ];
}

function Plan({ plan, draft }: { readonly plan: FeedPlanView; readonly draft: FeedDraft }) {
  const { periods, conditions, proofs, proofSeconds, becomesPublic, warnings, notes } = plan;
  const t = useTexts('feeds');
  const language = useLanguage();
  const localize = useLocalizedText();
  const facts = useFacts();
  const summary = useTemplateSummary(draft);
  const consentFacts = useConsentFacts(t('plan.stop'), { isPublic: draft.admits === 'all' });
  const time = roughDuration(Math.max(1, proofSeconds), language);
  return (
    <>
      <PeriodStrip periods={periods.map(shownPeriod)} />
      <KeyValueList
        items={[
          ...summary,
          ...consentFacts,
          facts.promises(conditions, { ...plan, everyReading: proofs > 0 }),
          proofs !== 0 && { label: t('plan.proofs'), value: t('plan.proofs.time', { time }) },
          { label: t('plan.public'), value: <Lines lines={becomesPublic.map(localize)} /> },
        ]}
      />
      <LinesNotice lines={notes} />
      <LinesNotice kind="warning" lines={warnings} />
      {periods.length === 0 && draft.template === null && <Text tone="quiet">{t('plan.rangesLater')}</Text>}
    </>
  );
}
