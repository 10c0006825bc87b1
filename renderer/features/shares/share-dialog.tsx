/**
 * The dialog in which an owner shares data with one partner, and saves the invitation file. The data is a dataset, a source (a machine's
 * connection) or a feed (readings delivered period by period), or a selection from one of them. While the owner edits, the backend computes
 * a plan, which says what the partner gets and what others can see. A free share is sealed by default, so only the two sides can read it.
 */

import { Share2 } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { feedSuggestions } from '../../../core/base/defaults.ts';
import type { Zone } from '../../../core/dataset/import/time/zones.ts';
import type { ShareChoice, SharePlanView } from '../../../core/features/shares/operations/shares.ts';
import { addressWarning } from '../../../core/platform/rules/network/address-warning.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { english } from '../../../electron/language.ts';
import { sampleNetworkName } from '../../../electron/views.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useNextScreen } from '../../app/next-screen.ts';
import { useApp, useProfile } from '../../app/state.tsx';
import { UsesCoins, useLanguage, useLocalizedText, useTexts, useUsesCoins } from '../../app/texts.ts';
import {
  Checkbox,
  Dialog,
  DialogButton,
  DialogButtons,
  ErrorPanel,
  KeyValueList,
  LinesNotice,
  Notice,
  Skeleton,
  TaskProgress,
  Text,
  TextField,
  useSettled,
} from '../../ui/index.ts';
import { reveal } from '../catalogue/decision-dialog.tsx';
import { UnknownZone } from '../datasets/unknown-zone.tsx';
import { type ColumnDraft, columnChoiceOf } from '../feeds/feed-draft.ts';
import { feedRowsMs, PeriodField, RowFields, type Rows } from '../feeds/feed-settings.tsx';
import { SeriesPicker } from '../feeds/series-picker.tsx';
import { Lines } from '../listings/facts.tsx';
import { CoinsField, Fields } from '../listings/fields.tsx';
import { useKeepRunningChoice } from '../listings/keep-running.tsx';
import { useKeepSelling } from '../listings/keep-selling.tsx';
import { StretchFields } from '../listings/stretch-fields.tsx';
import { computerZone } from '../listings/typed.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { zoneOfDataset } from '../parts/part-draft.ts';
import { useIsOffline } from '../queue/use-queue.ts';
import type { Range } from '../viewer/ranges.ts';
import { routeOfShare, useShareFormat } from './facts.tsx';
import { useRememberSaved } from './invitation-mail.tsx';
import { SealDetails, useSealFacts } from './readers.tsx';
import { useSenderField } from './sender-field.tsx';
import { parseShareLimits, shareDraftOf } from './share-draft.ts';
import { isOver, nameOfShare, useShares } from './use-shares.ts';

const COLUMNS_SHOWN = 12;

interface Opened {
  /** The time range to prefill, if the owner shares a selection from the chart. */
  readonly range?: Range | undefined;
  readonly onClose: () => void;
}

export function ShareButton({ dialog }: { readonly dialog: (onClose: () => void) => ReactNode }) {
  const t = useTexts('shares');
  return (
    <DialogButton label={t('share')} icon={<Share2 />}>
      {dialog}
    </DialogButton>
  );
}

export function ShareDataset({ dataset, columns, ...opened }: Opened & { readonly dataset: DatasetView; readonly columns?: number[] }) {
  const t = useTexts('shares');
  const selling = useKeepSelling(dataset);
  const [title, setTitle] = useField('share.title', '');
  const [original, setOriginal] = useState(false);
  const [ranges, setRanges] = useState(false);
  if (dataset.isZoneUnknown)
    return (
      <Dialog isOpen onClose={opened.onClose} title={t('share')}>
        <UnknownZone dataset={dataset} />
      </Dialog>
    );
  return (
    <ShareDialog
      {...opened}
      name={dataset.name}
      subject={{ datasetId: dataset.datasetId, original, ranges, ...(columns && { columns }), ...(title.trim() !== '' && { title }) }}
      zone={dataset.columns.some(({ type }) => type === 'time') ? zoneOfDataset(dataset) : null}
      keep={{ field: selling.field, consent: { inDelegate: selling.isWanted } }}
    >
      <TextField label={t('partnerTitle')} value={title} onChange={setTitle} help={t('partnerTitle.help')} maxLength={80} />
      {dataset.hasOriginal && columns === undefined && (
        <Checkbox isSelected={original} onChange={setOriginal} help={t('original.help')}>
          {t('original')}
        </Checkbox>
      )}
      <Checkbox isSelected={ranges} onChange={setRanges} help={t('ranges.help')}>
        {t('ranges')}
      </Checkbox>
    </ShareDialog>
  );
}

export function ShareFeed({ name, ...opened }: Opened & { readonly name: string }) {
  return (
    <ShareDialog
      {...opened}
      name={name}
      subject={{ feed: name, inDelegate: true }}
      zone={computerZone()}
      keep={useKeepRunningChoice(false)}
    />
  );
}

interface SourceProps extends Opened {
  readonly name: string;
  /** The series to preselect. `rhythm` prefills the length of a delivery period and the interval between rows. */
  readonly columns?: readonly ColumnDraft[];
  readonly rhythm?: Pick<ShareChoice, 'periodSeconds' | 'every'>;
}

export function ShareSource({ name, columns: shown = [], rhythm, ...opened }: SourceProps) {
  const t = useTexts('shares');
  const [columns, setColumns] = useField('share.columns', shown);
  const [periodSeconds, setPeriodSeconds] = useField('share.periodSeconds', rhythm?.periodSeconds ?? feedSuggestions.periodSeconds);
  const [rows, setRows] = useField<Rows>('share.rows', { everyMs: rhythm?.every?.ms ?? 0, take: rhythm?.every?.take ?? 'mean' });
  const hasIntervals = rows.everyMs > 0;
  const every = hasIntervals ? { ms: rows.everyMs, take: rows.take } : undefined;
  const series = columns.map((column) => columnChoiceOf(column, hasIntervals));
  const subject = { source: name, inDelegate: true, periodSeconds, every, ...(series.length > 0 && { series }) };
  return (
    <ShareDialog {...opened} name={name} subject={subject} zone={computerZone()} keep={useKeepRunningChoice(false)}>
      <Fields>
        <PeriodField value={periodSeconds} onChange={setPeriodSeconds} />
        <RowFields rows={rows} rowsMs={feedRowsMs} onChange={(changed) => setRows({ ...rows, ...changed })} />
      </Fields>
      <Text tone="quiet">{t('series.help')}</Text>
      <SeriesPicker source={name} columns={columns} onChange={setColumns} taken={[]} hasIntervals={hasIntervals} />
    </ShareDialog>
  );
}

interface DialogProps extends Opened {
  readonly name: string;
  readonly subject: ShareChoice;
  /** Null for data without times. */
  readonly zone: Zone | null;
  /** The form field that asks whether to keep delivering while the app is locked, and the means to apply the user's choice. */
  readonly keep: {
    readonly field: ReactNode | ((price: string) => ReactNode);
    readonly consent?: Pick<ShareChoice, 'inDelegate'>;
    save?(): void;
  };
  /** Further options. */
  readonly children?: ReactNode;
}

function ShareDialog({ name, subject, range, zone, keep, children, onClose }: DialogProps) {
  const t = useTexts('shares');
  const language = useLanguage();
  const openNext = useNextScreen();
  const remember = useRememberSaved();
  const adding = useTask('share.add');
  const queuing = useAction('queue.share');
  const isOffline = useIsOffline();
  const [partner, setPartner] = useField('share.partner', '');
  const sender = useSenderField();
  const admission = useAdmission('shares');
  const usesCoins = useUsesCoins();
  const [draft, setDraft] = useField('share.draft', () => shareDraftOf(range, zone, language));
  const limits = parseShareLimits(draft, zone, language);
  const [withPast, setWithPast] = useState(false);
  const beginsNow = subject.datasetId === undefined && draft.from.trim() === '';
  const { plan, error, planned } = usePlan(limits && { ...subject, ...limits, ...(beginsNow && withPast && { fromMs: 0 }) });
  const conditions = useConditionsConsent(error === null ? plan : undefined);
  const save = async (choice: ShareChoice, shown: SharePlanView) => {
    const request = {
      ...choice,
      ...conditions.consent,
      ...keep.consent,
      with: partner.trim(),
      admits: admission.isWanted,
    };
    const making = isOffline ? queuing.run({ ...request, plan: shown }) : adding.run({ ...request, from: sender.from });
    const made = await making.catch(() => null); // the dialog shows the error
    if (made === null) return;
    keep.save?.();
    if ('path' in made) await remember(made);
    onClose();
    openNext('path' in made ? routeOfShare(made) : '/shares');
  };
  const footer = (
    <DialogButtons
      onCancel={onClose}
      busy={adding.running || queuing.running}
      isDisabled={planned === null || partner.trim() === '' || conditions.isMissing}
      onPress={() => planned && plan && void save(planned, plan)}
    >
      {t(isOffline ? 'queue' : 'save')}
    </DialogButtons>
  );
  return (
    <Dialog isOpen size="large" isDismissable={false} title={t('share.title', { name })} onClose={onClose} footer={footer} gap={4}>
      {(adding.running || adding.error !== null) && (
        <div ref={reveal}>
          <TaskProgress task={adding} />
        </div>
      )}
      <ErrorPanel error={queuing.error} compact />
      {isOffline && <Notice kind="neutral">{t('queue.text')}</Notice>}
      <AddressWarning />
      <Fields>
        <TextField label={t('partner')} value={partner} onChange={setPartner} help={t('partner.help')} maxLength={80} autoFocus />
        {!isOffline && sender.field}
      </Fields>
      {!adding.running && !adding.value && <EarlierShares partner={partner.trim()} datasetId={subject.datasetId ?? null} />}
      {beginsNow && (
        <Checkbox isSelected={withPast} onChange={setWithPast} help={t('past.help')}>
          {t('past')}
        </Checkbox>
      )}
      <Disclosure title={t('options')} gap={3}>
        <Fields>
          {zone && <StretchFields stretch={draft} zone={zone} onChange={(changed) => setDraft({ ...draft, ...changed })} />}
          <CoinsField
            label={t(subject.datasetId === undefined ? 'price.period' : 'price')}
            value={draft.price}
            onChange={(price) => setDraft({ ...draft, price })}
            help={t(plan?.isPriceFixed ? 'price.fixed' : 'price.help')}
          />
        </Fields>
        {children}
      </Disclosure>
      <ErrorPanel error={error} compact />
      {limits === null && <Text tone="danger">{t('options.unclear')}</Text>}
      {conditions.field}
      {limits !== null && error === null && (plan ? <Plan plan={plan} /> : <Skeleton lines={4} />)}
      {admission.field}
      <UsesCoins value={usesCoins || draft.price.trim() !== ''}>
        {typeof keep.field === 'function' ? keep.field(draft.price) : keep.field}
      </UsesCoins>
    </Dialog>
  );
}

/**
 * Loads the plan for the owner's choice.
 * `planned` is null until the plan on the screen matches the current choice, so the owner cannot share something other than what is shown.
 */
function usePlan(choice: ShareChoice | null) {
  const settled = useSettled(choice);
  const { data, error, isSuccess, isPlaceholderData } = useCall('share.plan', settled ?? {}, {
    enabled: settled !== null,
    keepPrevious: true,
  });
  const isCurrent = isSuccess && !isPlaceholderData && JSON.stringify(settled) === JSON.stringify(choice);
  return { plan: data, error, planned: isCurrent ? choice : null };
}

/**
 * Asks the owner to agree that the conditions on the data become public, although the share is sealed.
 * The consent is tied to the text that was shown, so a change of the columns clears it.
 */
function useConditionsConsent(plan: SharePlanView | undefined) {
  const t = useTexts('shares');
  const localize = useLocalizedText();
  const [agreedTo, setAgreedTo] = useState<string | null>(null);
  const asked = plan?.needsConsent ?? null;
  if (asked === null) return { field: null, isMissing: false, consent: {} };
  const isAgreed = agreedTo === english(asked);
  const field = (
    <Checkbox isSelected={isAgreed} onChange={(agrees) => setAgreedTo(agrees ? english(asked) : null)} help={localize(asked)}>
      {t('conditions')}
    </Checkbox>
  );
  return { field, isMissing: !isAgreed, consent: { publicConditions: isAgreed } };
}

/**
 * Warns if this partner already has a share of the same data, because the owner might think that a new, narrower share replaces it.
 * For feeds, all of the partner's feeds are listed, because several can contain the same series.
 */
function EarlierShares({ partner, datasetId }: { readonly partner: string; readonly datasetId: string | null }) {
  const t = useTexts('shares');
  const format = useShareFormat();
  const earlier = useShares().all.filter((share) => share.with === partner && share.datasetId === datasetId && !isOver(share));
  if (partner === '' || earlier.length === 0) return null;
  return (
    <Notice kind="warning" title={t('earlier', { count: earlier.length, name: partner })}>
      {earlier.map((share) => (
        <p key={share.shareId}>{[nameOfShare(share), format.time(share), format.price(share)].join(' · ')}</p>
      ))}
      <p>{t('earlier.text')}</p>
    </Notice>
  );
}

/** Warns if the network has no public address, so the partner may be unable to reach it. */
export function AddressWarning({ advice }: { readonly advice?: string }) {
  const t = useTexts('shares');
  const localize = useLocalizedText();
  const networkId = useProfile()?.networkId;
  const canMove = useApp().networks.some(({ id, isNode }) => id === networkId && isNode);
  const network = useCall('network.file', {}).data;
  const warning = network && addressWarning([network.pkgUrl, ...network.rpcUrls]);
  if (!warning) return null;
  return (
    <Notice kind="warning">
      {localize(warning)} {canMove && t('local')} {advice}
    </Notice>
  );
}

/**
 * Returns the checkbox that lets the invitation also admit its recipient to the network.
 * It appears only if this app hosts the network, and not in the sample network, whose two users are already members.
 */
export function useAdmission(area: 'shares' | 'customers'): { readonly field: ReactNode; readonly isWanted: boolean } {
  const t = useTexts(area);
  const profile = useProfile();
  const trust = useCall('network.file', {}).data?.trust;
  const [isWanted, setWanted] = useState(false);
  if (!profile?.networkId || profile.networkName === sampleNetworkName) return { field: null, isWanted: false };
  const needsOthers = (trust?.authorities.length ?? 1) > 1;
  const field = (
    <Checkbox isSelected={isWanted} onChange={setWanted} help={t(needsOthers ? 'admit.help.others' : 'admit.help')}>
      {t('admit')}
    </Checkbox>
  );
  return { field, isWanted };
}

function Plan({ plan }: { readonly plan: SharePlanView }) {
  const t = useTexts('shares');
  const localize = useLocalizedText();
  const format = useShareFormat();
  const { columns, becomesPublic, warnings } = plan;
  const seal = useSealFacts();
  const titles = columns.join(', ');
  const folded = <Disclosure title={t('columns', { number: columns.length })}>{titles}</Disclosure>;
  return (
    <>
      <LinesNotice kind="warning" lines={warnings} />
      <KeyValueList
        items={[
          plan.kind === 'dataset' && { label: t('partnerTitle'), value: plan.title },
          { label: t('gets'), value: columns.length > COLUMNS_SHOWN ? folded : titles },
          { label: t('time'), value: format.time(plan), ...(plan.kind === 'feed' && { help: t('time.feed') }) },
          { label: t('price'), value: format.price(plan) },
          seal.readers(plan),
          { label: t('stop'), value: t('stop.owner') },
          { label: t('public'), value: <Lines lines={becomesPublic.map(localize)} /> },
        ]}
      />
      {plan.sealed && <SealDetails />}
    </>
  );
}
