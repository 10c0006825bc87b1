/**
 * The page on which a buyer writes and publishes a request for data.
 * While the buyer types, it previews the conditions, checks that they can be met, and shows the cost. Publishing needs a confirmation.
 */

import { type ReactNode, useState } from 'react';
import { PROVING_BUDGET_SECONDS, type ProofPlan } from '../../../core/proofs/conditions/proof-plan.ts';
import { lacksMinimumOfRows } from '../../../core/proofs/conditions/proving-time.ts';
import { hasTests, TITLE_LENGTH_MAX } from '../../../core/proofs/conditions/requirement.ts';
import { type FileView, SAMPLES_MAX } from '../../../electron/views.ts';
import { useCall, useTask } from '../../api/client.ts';
import { DraftNotice, useDiscardForm, useField } from '../../app/drafts.tsx';
import { useNextScreen } from '../../app/next-screen.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Button,
  Card,
  Checkbox,
  ConfirmDialog,
  ErrorPanel,
  formatCoins,
  Hint,
  LinkButton,
  Notice,
  Page,
  PageHeader,
  Stack,
  TaskProgress,
  Text,
  TextField,
  toast,
  usePriceText,
} from '../../ui/index.ts';
import { balanceOf } from '../earnings/money.ts';
import { ConditionRows } from '../open-requests/conditions.tsx';
import { ProvingTotal } from './check-choice.tsx';
import { useCheckedPlan } from './checked-plan.ts';
import { decimalMarkOf } from './decimal-input.ts';
import { Disclosure } from './disclosure.tsx';
import type { ProblemAt } from './draft-problems.ts';
import { type Start, withExample } from './draft-sources.ts';
import styles from './request-builder.module.css';
import { checkAt, type DraftReading, emptyDraft, isWide, type PublishRequest, type RequestDraft, readDraft } from './request-draft.ts';
import { Columns, MoreOptions, Price, RowsAndTime } from './request-fields.tsx';
import { SampleFiles } from './sample-files.tsx';
import { SimilarPrices } from './similar-prices.tsx';
import { StartFrom } from './start-from.tsx';

/** The page under /requirements/new. `first` prefills the form, or is null for an empty form. */
export function RequestBuilder({ first }: { readonly first: Start | null }) {
  const t = useTexts('my-requests');
  const language = useLanguage();
  const mark = decimalMarkOf(language);
  const localize = useLocalizedText();
  const [draft, setDraft] = useField<RequestDraft>('request.draft', first?.draft ?? emptyDraft);
  const [start, setStart] = useField('request.start', first);
  const isGuided = first?.source === 'sample';
  const [samples, setSamples] = useField<readonly FileView[]>('request.samples', []);
  const addSamples = (files: readonly FileView[]) =>
    setSamples([...new Map([...samples, ...files].map((file) => [file.path, file])).values()].slice(-SAMPLES_MAX));
  const begin = (chosen: Start, example?: FileView) => {
    setStart(chosen);
    setDraft({ ...chosen.draft, price: chosen.draft.price || draft.price });
    if (example !== undefined) addSamples([example]);
  };
  const [wasTried, setTried] = useState(false);
  const [isAsking, setAsking] = useState(false);
  const reading = readDraft(draft, mark);
  const { plan, reason, ...verdict } = useCheckedPlan(draft, reading);
  const unprovable = reason !== null && <Notice kind="warning">{localize(reason)}</Notice>;
  // The practice trade has only the sample's two datasets to choose from.
  const tooFewRows = !isGuided && lacksMinimumOfRows(reading.sketch) && <Notice kind="warning">{t('minRowsMissing')}</Notice>;
  const publication = usePublication();
  // Empty fields are marked as invalid only after the user has tried to publish.
  const problemAt: ProblemAt = (path) => {
    const problem = reading.problems.get(path);
    if (problem === undefined || ((problem === 'empty' || problem === 'noBound') && !wasTried)) return null;
    const spellings = new Intl.ListFormat(language, { type: 'disjunction' }).format(
      (reading.suggestions.get(path) ?? []).map((text) => t('quoted', { text })),
    );
    return spellings === '' ? t(`problem.${problem}`) : `${t(`problem.${problem}`)} ${t('suggestion', { spellings })}`;
  };
  const invalidPaths = [...reading.problems.keys()].filter((path) => problemAt(path) !== null);
  const sketch = <ConditionRows words={plan.requirement} checks={plan.checks} />;
  const change = (part: Partial<RequestDraft>) => setDraft({ ...draft, ...part });
  const tryToPublish = () => {
    setTried(true);
    if (reading.request !== null && verdict.problem === null) setAsking(true);
  };
  const fields = (
    <Stack gap={6}>
      <TextField
        label={t('requestTitle')}
        value={draft.title}
        onChange={(title) => change({ title })}
        maxLength={TITLE_LENGTH_MAX}
        placeholder={t('requestTitleExample')}
      />
      <Columns
        draft={draft}
        checkAt={(path) => checkAt(reading, plan, path)}
        invalidPaths={invalidPaths}
        problemAt={problemAt}
        onChange={setDraft}
      />
      <RowsAndTime draft={draft} problemAt={problemAt} onChange={change} />
    </Stack>
  );
  return (
    <Page width="wide">
      <PageHeader
        title={t('builderTitle')}
        {...(!isGuided && { lead: t('builderLead') })}
        back={{ to: '/requirements', label: t('title') }}
      />
      <div className={styles.columns}>
        <Stack gap={6}>
          <DraftNotice />
          {!isGuided && <StartFrom start={start} onStart={begin} />}
          {/* The preview stays in view only for one column without quality tests. A longer preview would cover the fields. */}
          <div className={reading.sketch.slots.length === 1 && !hasTests(reading.sketch) ? styles.preview : undefined}>
            <Stack gap={1}>
              {isWide(draft.columns) ? (
                <Disclosure title={t('sketch')}>{sketch}</Disclosure>
              ) : (
                <>
                  <Hint>{t('sketch')}</Hint>
                  {sketch}
                </>
              )}
              <ProvingTotal draft={draft} plan={plan} />
            </Stack>
          </div>
          {isGuided ? (
            <Disclosure title={t('changeConditions')} isOpen={wasTried && reading.words === null}>
              {fields}
            </Disclosure>
          ) : (
            fields
          )}
          <MoreOptions draft={draft} plan={plan} problemAt={problemAt} onChange={change} />
        </Stack>
        <aside className={styles.summary} aria-label={t('summary')}>
          {!isGuided && (
            <SampleFiles
              files={samples}
              words={verdict.checked}
              onAdd={addSamples}
              onExample={(example) => setDraft((current) => withExample(current, example, mark))}
              onRemove={(file) => setSamples(samples.filter((other) => other !== file))}
            />
          )}
          <div className={styles.notices} aria-live="polite">
            {reading.problems.has('columns') && <Notice kind="danger">{problemAt('columns')}</Notice>}
            {verdict.problem !== null && <Notice kind="danger">{localize(verdict.problem)}</Notice>}
            {verdict.error !== null && <ErrorPanel error={verdict.error} compact />}
            {verdict.problem === null && unprovable}
            {verdict.problem === null && tooFewRows}
          </div>
          <Cost draft={draft} reading={reading} publication={publication} wasTried={wasTried} onPublish={tryToPublish}>
            <Price draft={draft} problemAt={problemAt} onChange={change} />
          </Cost>
        </aside>
      </div>
      {isAsking && reading.request !== null && (
        <PublishDialog
          request={reading.request}
          draft={draft}
          plan={plan}
          isReady={!verdict.isPending && verdict.problem === null}
          onClose={() => setAsking(false)}
          onPublish={publication.begin}
        >
          {verdict.problem !== null && <Notice kind="danger">{localize(verdict.problem)}</Notice>}
          {unprovable}
          {tooFewRows}
        </PublishDialog>
      )}
    </Page>
  );
}

function usePublication() {
  const t = useTexts('my-requests');
  const openNext = useNextScreen();
  const task = useTask('requirement.publish');
  const discard = useDiscardForm();
  const publish = async (request: PublishRequest): Promise<void> => {
    const { requestId, publishedInBlock, isResumed } = await task.run(request);
    discard();
    // While the network is offline, the app queues the request and sends it later.
    // Report success only if the request is already in a block.
    if (publishedInBlock !== null) toast({ kind: 'success', text: t(isResumed ? 'publishedEarlier' : 'published') });
    openNext(`/requirements/${requestId}`);
  };
  return {
    task,
    begin: (request: PublishRequest): void => {
      publish(request).catch(() => undefined); // TaskProgress shows the error
    },
  };
}

interface CostProps {
  readonly draft: RequestDraft;
  readonly reading: DraftReading;
  readonly publication: ReturnType<typeof usePublication>;
  readonly wasTried: boolean;
  readonly onPublish: () => void;
  readonly children: ReactNode;
}

function Cost({ draft, reading: { price, problems, words }, publication: { task }, wasTried, onPublish, children }: CostProps) {
  const t = useTexts('my-requests');
  const identity = useCall('identity.get', {});
  const language = useLanguage();
  const isEnrolled = identity.data === undefined || identity.data.state === 'enrolled';
  const own = identity.data?.pseudonyms.find(({ index }) => index === draft.pseudonymIndex);
  const balance = own === undefined ? null : balanceOf([own]);
  const fee = useCall('fees.get', { estimate: true }).data?.publishing;
  const feeText = fee !== undefined && (fee === '0' ? t('cost.free') : t('cost.fee', { fee: formatCoins(fee, language) }));
  const isShort = balance !== null && price !== null && BigInt(balance) < price;
  return (
    <Card title={t('cost')} gap={4}>
      {children}
      {balance !== null && <Text strong>{t('balance', { amount: formatCoins(balance, language) })}</Text>}
      {words !== null && <SimilarPrices words={words} />}
      <Hint>{feeText}</Hint>
      {isShort && <Notice kind="warning">{t('balanceShort')}</Notice>}
      {!isEnrolled && <Notice kind="warning">{t('notEnrolled')}</Notice>}
      {wasTried && problems.size > 0 && <Notice kind="danger">{t('problems', { count: problems.size })}</Notice>}
      <TaskProgress task={task} title={t('publishing')} />
      {task.error !== null && <LinkButton to="/requirements">{t('seeDraft')}</LinkButton>}
      {!task.running && (
        <Button kind="primary" isDisabled={!isEnrolled} onPress={onPublish}>
          {t('publish')}
        </Button>
      )}
    </Card>
  );
}

interface PublishDialogProps {
  readonly request: PublishRequest;
  readonly draft: RequestDraft;
  readonly plan: ProofPlan;
  /** False until the check of the request has confirmed the plan. */
  readonly isReady: boolean;
  readonly children: ReactNode;
  readonly onClose: () => void;
  readonly onPublish: (request: PublishRequest) => void;
}

function PublishDialog({ request, draft, plan, isReady, onClose, onPublish, children }: PublishDialogProps) {
  const t = useTexts('my-requests');
  const priceText = usePriceText();
  const [isAccepted, setAccepted] = useState(false);
  const exceedsBudget = plan.seconds > PROVING_BUDGET_SECONDS;
  return (
    <ConfirmDialog
      isOpen
      size="medium"
      onClose={onClose}
      title={t('askTitle')}
      confirmLabel={t('publish')}
      isDisabled={!isReady || (exceedsBudget && !isAccepted)}
      onConfirm={() => onPublish({ ...request, words: plan.requirement, checkOnDelivery: plan.checks.checkOnDelivery })}
    >
      {children}
      <p>{t('askText', { price: priceText(request.price) })}</p>
      <p>{t('askPublic')}</p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll through many conditions */}
      <section aria-label={t('sketch')} tabIndex={0}>
        <ConditionRows words={plan.requirement} checks={plan.checks} />
      </section>
      {(exceedsBudget || plan.seconds < plan.fullSeconds) && <ProvingTotal draft={draft} plan={plan} />}
      {exceedsBudget && (
        <Checkbox isSelected={isAccepted} onChange={setAccepted}>
          {t('check.accept')}
        </Checkbox>
      )}
    </ConfirmDialog>
  );
}
