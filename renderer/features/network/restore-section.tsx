/**
 * The settings section that a member sees after the network was restored from a backup. It shows which of the member's datasets, requests
 * and trades the network has lost. The restored network may use an older network file, the signed list of its services and contracts. The
 * user can consent to that older file here, or load one from the operator.
 */

import { useState } from 'react';
import type { ReconciliationView, UnpaidView } from '../../../core/program/operations/reconciliation.ts';
import type { FileView } from '../../../electron/views.ts';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  ConfirmDialog,
  Count,
  DropZone,
  ErrorPanel,
  KeyValueList,
  Notice,
  PersonName,
  Price,
  Section,
  Stack,
  Time,
} from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { useReconciliation } from './reconciliation.ts';
import { ShortTable } from './short-table.tsx';

type Reconciliation = ReturnType<typeof useReconciliation>;

export function RestoreSection({ isOnline }: { readonly isOnline: boolean }) {
  const t = useTexts('restore');
  const reconciliation = useReconciliation();
  const { views, state, needsAttention, inEachHome } = reconciliation;
  const [error, setError] = useState<Error | null>(null);
  const olderFile = views.find((view) => view.olderFile)?.olderFile;
  const unpaid = views.flatMap((view) => view.unpaid);
  const dismiss = () => void inEachHome((home) => call('reconciliation.dismiss', home)).catch(setError);
  const action = olderFile ? (
    <Consent file={olderFile} {...reconciliation} />
  ) : (
    state === 'done' && <Button onPress={dismiss}>{t('dismiss')}</Button>
  );
  return (
    <>
      {needsAttention && (
        <Stack gap={3}>
          <Notice kind={state === 'done' ? 'info' : 'warning'} title={t('title')} action={action}>
            {t(`state.${state}`)}
          </Notice>
          <ErrorPanel error={error ?? views.find((view) => view.obstacle)?.obstacle ?? null} compact />
          {(state === 'repeating' || state === 'done') && <Losses views={views} />}
        </Stack>
      )}
      {unpaid.length > 0 && <Unpaid rows={unpaid} />}
      {(!isOnline || state === 'checking') && !olderFile && <OperatorsFile {...reconciliation} />}
    </>
  );
}

function Consent({ file, inEachHome }: Reconciliation & { readonly file: NonNullable<ReconciliationView['olderFile']> }) {
  const t = useTexts('restore');
  // Remember the file when the dialog opens.
  // The consent then applies to the file that the user saw, even if another file arrives in the meantime.
  const [shown, setShown] = useState<typeof file | null>(null);
  const { code, serial, ownSerial, lostMarkets, authorities, hasDevelopmentKeys } = shown ?? file;
  return (
    <>
      <Button kind="primary" onPress={() => setShown(file)}>
        {t('consent.open')}
      </Button>
      <ConfirmDialog
        isOpen={shown !== null}
        onClose={() => setShown(null)}
        title={t('consent.title')}
        confirmLabel={t('consent.confirm')}
        onConfirm={() => inEachHome((home, view) => view?.olderFile && call('reconciliation.accept', { ...home, code }))}
      >
        <p>{t('consent.text')}</p>
        <KeyValueList
          items={[
            { label: t('consent.revision'), value: t('consent.revisions', { serial, ownSerial }) },
            { label: t('consent.markets'), value: <Count value={lostMarkets} /> },
            { label: t('consent.authorities'), value: authorities.join(', ') },
            { label: t('consent.keys'), value: t(hasDevelopmentKeys ? 'consent.development' : 'consent.ceremony') },
          ]}
        />
      </ConfirmDialog>
    </>
  );
}

/** Lets the user load a network file that the operator has sent. */
function OperatorsFile({ inEachHome }: Reconciliation) {
  const t = useTexts('restore');
  const [file, setFile] = useState<FileView | null>(null);
  return (
    <Disclosure title={t('file.question')}>
      <DropZone kind="network" compact title={t('file.drop')} detail={t('file.text')} onFile={(chosen) => setFile(chosen)} />
      <ConfirmDialog
        isOpen={file !== null}
        onClose={() => setFile(null)}
        title={t('consent.title')}
        confirmLabel={t('consent.confirm')}
        onConfirm={() => file && inEachHome((home) => call('reconciliation.useFile', { ...home, file: file.token }))}
      >
        <p>{t('consent.text')}</p>
      </ConfirmDialog>
    </Disclosure>
  );
}

function Losses({ views }: Pick<Reconciliation, 'views'>) {
  const t = useTexts('restore');
  const counts = (['dataset', 'request', 'purchase'] as const).map((kind) => ({
    label: t(`lost.${kind}`),
    value: <Count value={views.reduce((sum, { lost }) => sum + lost[kind], 0)} />,
  }));
  const offered = new Set(views.flatMap(({ lostOffers }) => lostOffers.map(({ name }) => name)));
  const offers = offered.size === 0 ? [] : [{ label: t('lost.offer'), value: [...offered].join(', ') }];
  return <KeyValueList items={[...counts, ...offers]} />;
}

function Unpaid({ rows }: { readonly rows: readonly UnpaidView[] }) {
  const t = useTexts('restore');
  return (
    <Section title={t('unpaid')} lead={t('unpaid.text')}>
      <ShortTable
        label={t('unpaid')}
        rows={rows}
        rowKey={({ offerId }) => offerId}
        columns={[
          { header: t('unpaid.data'), width: '3fr', cell: ({ title, datasetId }) => title || datasetId.slice(0, 10) },
          { header: t('unpaid.start'), width: '3fr', cell: ({ startMs }) => (startMs === null ? '–' : <Time ms={startMs} />) },
          { header: t('unpaid.owner'), width: '3fr', cell: ({ owner }) => owner && <PersonName address={owner} side="owner" plain /> },
          { header: t('unpaid.price'), width: '2fr', align: 'end', cell: ({ price }) => price && <Price wei={price} /> },
        ]}
      />
    </Section>
  );
}
