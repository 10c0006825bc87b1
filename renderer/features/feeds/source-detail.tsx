/**
 * The detail pane of a source, the connection that collects readings from a machine or folder. It shows the connection's settings and
 * problems, and the readings that have arrived. From here, the owner can start a feed, share the readings or make a dataset.
 */

import { Plus } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { DAY_MS } from '../../../core/base/durations.ts';
import { readableTitles } from '../../../core/features/feeds/rules/readable-titles.ts';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import { call } from '../../api/client.ts';
import { machineRoute } from '../../app/item-routes.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { routePart } from '../../model/route-part.ts';
import {
  Button,
  ConfirmDialog,
  Count,
  DetailPane,
  Figures,
  formatBytes,
  KeyValueList,
  LinkButton,
  Menu,
  Notice,
  Section,
  Stack,
  Text,
  TextField,
  Time,
  toast,
  toastError,
} from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { HealthBadge } from '../listings/health.tsx';
import { KeepRunning } from '../listings/keep-running.tsx';
import { ShareButton, ShareSource } from '../shares/share-dialog.tsx';
import { SupplyLinks } from '../supplies/supply-links.tsx';
import { Viewer, type ViewForSale } from '../viewer/viewer.tsx';
import { type AddedSource, type KeyFiles, TlsFiles } from './add-source.tsx';
import styles from './feeds.module.css';
import { MakeDataset } from './make-dataset.tsx';
import { type Repair, RepairDialog } from './repair-dialog.tsx';
import { SourceLimits } from './source-limits.tsx';
import { GapList, RuleList, SeriesList } from './source-lists.tsx';
import { failureOf, isStarting, SourceProblems } from './source-problems.tsx';
import { isLoopback, telegrafConfiguration } from './telegraf.ts';

/** Sources are polled, because new readings cause no event. */
export const SOURCE_REFRESH_MS = 3000;

interface DetailProps {
  readonly source: SourceView;
  /**
   * The access token with which a machine writes to this source.
   * It is known only right after the source was added or its token was replaced.
   */
  readonly token: string | null;
  readonly onToken: (source: AddedSource) => void;
  readonly onClose: () => void;
}

export function SourceDetail({ source, token, onToken, onClose }: DetailProps) {
  const t = useTexts('feeds');
  const ofRepairs = useTexts('repairs');
  const [open, setOpen] = useState<'renew' | 'remove' | 'dataset' | 'move' | 'limits' | null>(null);
  const [repair, setRepair] = useState<Repair | null>(null);
  const [, navigate] = useLocation();
  const { name, kind, state, series, machine } = source;
  const needsRepair = machine !== null && failureOf(source) !== null && state !== 'full';
  const steps = {
    renew: () => call('source.renewToken', { name }).then(onToken),
    remove: () => call('source.remove', { name }).then(onClose),
  };
  const offered = kind === 'influx' ? (['renew', 'remove'] as const) : (['remove'] as const);
  const actions = (
    <>
      {needsRepair && (
        <LinkButton to={machineRoute(name)} kind="primary">
          {t('source.repair')}
        </LinkButton>
      )}
      {series > 0 && (
        <LinkButton to={`/feeds/new/${routePart(name)}`} kind={needsRepair ? 'secondary' : 'primary'} icon={<Plus />}>
          {t('new')}
        </LinkButton>
      )}
      {series > 0 && <ShareButton dialog={(close) => <ShareSource name={name} onClose={close} />} />}
      {series > 0 && <Button onPress={() => setOpen('dataset')}>{t('dataset')}</Button>}
      <Menu
        label={t('source.more')}
        items={[
          machine !== null && { label: t('source.change'), onAction: () => navigate(machineRoute(name)) },
          kind === 'influx' && { label: t('source.move'), onAction: () => setOpen('move') },
          { label: ofRepairs('limits'), onAction: () => setOpen('limits') },
          ...offered.map((id) => ({ id, label: t(`source.${id}`), danger: id === 'remove', onAction: () => setOpen(id) })),
        ]}
      />
    </>
  );
  return (
    <DetailPane wide title={name} badge={<HealthBadge health={source.health} />} onClose={onClose} actions={actions}>
      <Stack gap={5}>
        <SourceProblems source={source} />
        {series > 0 && <SupplyLinks source={name} />}
        {kind === 'influx' && (token !== null || series === 0) && <Configuration source={source} token={token} />}
        {isStarting(source) && <Notice>{t(`source.waiting.${kind}`)}</Notice>}
        {series > 0 && <Readings source={source} />}
        <Facts source={source} onRepair={setRepair} />
        <KeepRunning />
        <GapList gaps={source.gaps} />
        <RuleList source={source} onRepair={setRepair} />
        {series > 0 && <SeriesList source={source} onRepair={setRepair} />}
      </Stack>
      {open === 'dataset' && <MakeDataset source={source} onClose={() => setOpen(null)} />}
      {open === 'move' && <MoveListener source={source} onClose={() => setOpen(null)} />}
      {open === 'limits' && <SourceLimits source={source} onClose={() => setOpen(null)} />}
      {repair !== null && <RepairDialog source={source} repair={repair} onClose={() => setRepair(null)} />}
      {offered.map((step) => (
        <ConfirmDialog
          key={step}
          isOpen={open === step}
          onClose={() => setOpen(null)}
          title={t(`source.${step}.title`)}
          confirmLabel={t(`source.${step}`)}
          danger={step === 'remove'}
          onConfirm={steps[step]}
        >
          {t(`source.${step}.text`)}
        </ConfirmDialog>
      ))}
    </DetailPane>
  );
}

function Readings({ source }: { readonly source: SourceView }) {
  const columnsOf = ({ series }: ViewForSale) => {
    const titles = readableTitles(
      series.map(({ id }) => id),
      source.kind,
    );
    return series.map(({ id, kind, unit }, index) => ({
      series: id,
      kind,
      unit,
      title: titles[index] as string,
      low: '',
      high: '',
    }));
  };
  const sell = (view: ViewForSale, onClose: () => void) => (
    <MakeDataset source={source} forSale={{ columns: columnsOf(view), range: view.range, every: null }} onClose={onClose} />
  );
  const share = (view: ViewForSale, onClose: () => void) => (
    <ShareSource name={source.name} columns={columnsOf(view)} range={view.range} onClose={onClose} />
  );
  return <Viewer subject={{ kind: 'source', id: source.name }} name={source.name} sell={sell} share={share} />;
}

function Configuration({ source, token }: { readonly source: SourceView; readonly token: string | null }) {
  const t = useTexts('feeds');
  const text = telegrafConfiguration(source, token ?? '…', t('telegraf.host'));
  const copy = () => call('app.copy', { text }).then(() => toast({ text: t('telegraf.copied'), kind: 'success' }), toastError);
  return (
    <Section
      title={t('telegraf')}
      lead={t(token === null ? 'telegraf.noToken' : 'telegraf.once')}
      actions={
        token !== null && (
          <Button size="small" onPress={() => void copy()}>
            {t('telegraf.copy')}
          </Button>
        )
      }
    >
      <article aria-label={t('telegraf')} className={styles.configuration}>
        {text}
      </article>
    </Section>
  );
}

function Facts({ source, onRepair }: { readonly source: SourceView; readonly onRepair: (repair: Repair) => void }) {
  const ofRepairs = useTexts('repairs');
  const localize = useLocalizedText();
  const t = useTexts('feeds');
  const language = useLanguage();
  const { kind, address, series, readings, lastMs, bytes, keepBytes, keepDays } = source;
  const facts = source.facts.map((fact) => <p key={localize(fact)}>{localize(fact)}</p>);
  const forbid = (
    <Button size="small" onPress={() => onRepair({ kind: 'noRebirth' })}>
      {ofRepairs('noRebirth')}
    </Button>
  );
  return (
    <>
      {series > 0 && (
        <Figures
          small
          label={t('readings')}
          items={[
            { label: t('series'), value: <Count value={series} /> },
            { label: t('readings'), value: <Count value={readings} /> },
            { label: t('lastReading'), value: lastMs === null ? null : <Time ms={lastMs} relative /> },
          ]}
        />
      )}
      <KeyValueList
        items={[
          { label: t(kind === 'folder' ? 'source.folder' : 'address'), value: address },
          { label: t('stored'), value: t('stored.of', { used: formatBytes(bytes, language), most: formatBytes(keepBytes, language) }) },
          { label: ofRepairs('kept'), value: keepDays === null ? ofRepairs('kept.always') : localDuration(keepDays * DAY_MS, language) },
          facts.length > 0 && { label: ofRepairs(kind === 'folder' ? 'facts.folder' : 'facts'), value: <div>{facts}</div> },
          source.machine?.rebirth && { label: 'Sparkplug', value: forbid },
        ]}
      />
    </>
  );
}

const withoutScheme = (url: string) => url.trim().replace(/^\w+:\/\//, '');

/**
 * The dialog that changes the address or the TLS certificate of a listener.
 * A listener is a source that receives readings through InfluxDB's write API, for example from Telegraf.
 */
function MoveListener({ source, onClose }: { readonly source: SourceView; readonly onClose: () => void }) {
  const t = useTexts('feeds');
  const [typed, setTyped] = useState(withoutScheme(source.address));
  const [files, setFiles] = useState<KeyFiles>({});
  const { certificate, key } = files;
  const address = withoutScheme(typed);
  const tls = certificate && key && { certificate: certificate.token, key: key.token };
  const needsFiles = (certificate ?? key) !== undefined || !(source.hasTls || isLoopback(address));
  const isComplete = address !== '' && (tls !== undefined || !needsFiles);
  const move = () => call('source.change', { name: source.name, url: `influx://${address}`, tls });
  return (
    <DecisionDialog title={t('source.move')} confirmLabel={t('source.move.save')} onConfirm={isComplete ? move : null} onClose={onClose}>
      <TextField
        label={t('address')}
        value={typed}
        onChange={setTyped}
        maxLength={300}
        help={t(isLoopback(address) ? 'address.local' : 'address.tls')}
      />
      <TlsFiles files={files} onChange={setFiles} />
      <Text tone="quiet">{t('source.move.text')}</Text>
    </DecisionDialog>
  );
}
