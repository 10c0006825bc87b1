/**
 * The operator's controls to begin, finish and cancel a ceremony.
 * In a ceremony, the network's members or the companies' nodes together make new proving keys, so that no single party can forge proofs.
 */

import { useState } from 'react';
import { type PlanProgress, planStep } from '../../../core/network/rules/nodes/plan-progress.ts';
import type { CeremonyView } from '../../../core/platform/operations/network.ts';
import { publicFiles } from '../../../core/platform/rules/network/public-files.ts';
import type { FileView, OwnNetworkView } from '../../../electron/views.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Button,
  ButtonRow,
  Card,
  ConfirmButton,
  ConfirmDialog,
  Copyable,
  DropZone,
  Hint,
  Notice,
  Query,
  RadioCards,
  Row,
  Section,
  Stack,
  TaskProgress,
  Text,
} from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { Contributors, Keys, titleOf } from './contributors.tsx';

type Kind = 'nodes' | 'members';

export function HostCeremony({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('ceremony');
  const networkId = network.id;
  const trust = useCall('ownNetwork.file', { networkId }, { everyMs: 5_000 }).data?.trust;
  const hasNodes = network.isNode && (trust?.authorities.length ?? 0) > 1;
  const ceremony = useCall('ownNetwork.ceremony', { networkId }, { everyMs: 5_000 });
  const planned = useCall('ownNetwork.plannedCeremony', { networkId }, { enabled: network.isNode, everyMs: 5_000 }).data;
  const beginning = useTask('ownNetwork.beginCeremony');
  const proposing = useTask('ownNetwork.proposeCeremony');
  const [asked, setAsked] = useState<'all' | 'quality' | null>(null);
  const begin = (kind: Kind, file: FileView | null) => {
    const request = { networkId, ...(file && { file: file.token }) };
    return kind === 'nodes' ? proposing.start({ ...request, again: true }) : beginning.start(request);
  };
  const mayBegin = ceremony.data === null && !planned;
  const lacksQualityKey = trust !== undefined && trust.contributors.length > 0 && trust.qualityContributors === undefined;
  const button = mayBegin && (
    <Button busy={beginning.running || proposing.running} onPress={() => setAsked('all')}>
      {t('begin')}
    </Button>
  );
  return (
    <Section title={t('title')} actions={button} gap={3}>
      {trust !== undefined && <Keys {...trust} />}
      {mayBegin && lacksQualityKey && (
        <ButtonRow busy={beginning.running || proposing.running} onPress={() => setAsked('quality')}>
          {t('quality.begin')}
        </ButtonRow>
      )}
      <TaskProgress task={beginning} />
      <TaskProgress task={proposing} />
      {planned && <NodeCeremony networkId={networkId} progress={planned} />}
      {planned?.state !== 'running' && (
        <Query result={ceremony}>{(open) => open !== null && <OpenCeremony networkId={networkId} ceremony={open} />}</Query>
      )}
      {asked === 'all' && <BeginDialog hasNodes={hasNodes} onClose={() => setAsked(null)} onBegin={begin} />}
      <ConfirmDialog
        isOpen={asked === 'quality'}
        onClose={() => setAsked(null)}
        title={t('quality.begin')}
        confirmLabel={t('begin.confirm')}
        onConfirm={() => beginning.start({ networkId, isQuality: true })}
      >
        {t('quality.begin.text')}
      </ConfirmDialog>
    </Section>
  );
}

interface BeginProps {
  readonly hasNodes: boolean;
  readonly onBegin: (kind: Kind, file: FileView | null) => void;
  readonly onClose: () => void;
}

function BeginDialog({ hasNodes, onBegin, onClose }: BeginProps) {
  const t = useTexts('ceremony');
  const [chosen, setChosen] = useState<Kind>('nodes');
  const [source, setSource] = useState<'file' | 'members'>('file');
  const [file, setFile] = useState<FileView | null>(null);
  const kind = hasNodes ? chosen : 'members';
  const confirm = source === 'members' ? () => onBegin(kind, null) : file && (() => onBegin(kind, file));
  const kinds = (['nodes', 'members'] as const).map((id) => ({ id, title: t(`kind.${id}`), detail: t(`kind.${id}.text`) }));
  const options = (['file', 'members'] as const).map((id) => ({ id, title: t(`source.${id}`), detail: t(`source.${id}.text`) }));
  return (
    <DecisionDialog
      title={t('begin')}
      confirmLabel={t(kind === 'nodes' ? 'propose' : 'begin.confirm')}
      onConfirm={confirm}
      onClose={onClose}
    >
      {hasNodes ? (
        <RadioCards label={t('kind')} value={kind} onChange={setChosen} options={kinds} columns={2} />
      ) : (
        <Text>{t('begin.text')}</Text>
      )}
      <RadioCards label={t('source')} value={source} onChange={setSource} options={options} columns={2} />
      {source === 'file' && (
        <>
          <Stack gap={1}>
            <Text>{t('source.download')}</Text>
            {publicFiles.map(({ name, url }) => (
              <Row key={name} wrap>
                <Copyable text={url} label={t('source.address')} showsIcon>
                  {name}
                </Copyable>
              </Row>
            ))}
            <Hint>{t('source.cost')}</Hint>
          </Stack>
          <DropZone kind="powers" title={file?.name ?? t('source.drop')} detail={t('source.drop.text')} onFile={setFile} compact />
        </>
      )}
    </DecisionDialog>
  );
}

function OpenCeremony({ networkId, ceremony }: { readonly networkId: string; readonly ceremony: CeremonyView }) {
  const t = useTexts('ceremony');
  const { host, phase, contributors, isRehearsal, isClosed } = ceremony;
  const isHost = useCall('ownNetwork.authorities', { networkId }).data?.members.some(({ name, isOwn }) => isOwn && name === host);
  const finishing = useTask('ownNetwork.finishCeremony');
  const cancelling = useAction('ownNetwork.cancelCeremony');
  const [asked, setAsked] = useState<'finish' | 'discard' | null>(null);
  const close = () => setAsked(null);
  const finish = t(`finish.${phase}`);
  return (
    <Card title={t(titleOf(ceremony), { host })} gap={3}>
      <Text>{t(isClosed ? 'closed' : 'hosted.text')}</Text>
      <Contributors contributors={contributors} qualityContributors={ceremony.quality?.contributors} />
      {isHost && (
        <Row wrap>
          <Button
            busy={finishing.running}
            isDisabled={!contributors.some((each) => each.phase === phase)}
            onPress={() => setAsked('finish')}
          >
            {finish}
          </Button>
          <Button kind="quiet" isDisabled={finishing.running} onPress={() => setAsked('discard')}>
            {t('discard')}
          </Button>
        </Row>
      )}
      <TaskProgress task={finishing} />
      <ConfirmDialog
        isOpen={asked === 'finish'}
        onClose={close}
        title={finish}
        confirmLabel={finish}
        onConfirm={() => finishing.start({ networkId })}
      >
        {t(phase === 2 && isRehearsal ? 'finish.rehearsal' : `finish.${phase}.text`)}
      </ConfirmDialog>
      <ConfirmDialog
        isOpen={asked === 'discard'}
        onClose={close}
        title={t('discard')}
        confirmLabel={t('discard')}
        danger
        onConfirm={() => cancelling.run({ networkId })}
      >
        {t('discard.text')}
      </ConfirmDialog>
    </Card>
  );
}

/**
 * Shows the progress of a ceremony in which the nodes of the operating companies together make new proving keys.
 * The operator can abandon the ceremony here.
 */
function NodeCeremony({ networkId, progress }: { readonly networkId: string; readonly progress: PlanProgress }) {
  const t = useTexts('ceremony');
  const localize = useLocalizedText();
  const givingUp = useAction('ownNetwork.giveUpCeremony');
  return (
    <Card title={t('nodes')} gap={3}>
      <Text>{localize(planStep(progress))}</Text>
      {progress.error !== null && (
        <Notice kind="warning" title={t('nodes.delayed')}>
          {localize(progress.error)}
        </Notice>
      )}
      <Text tone="quiet">{t('nodes.text')}</Text>
      <Row>
        <ConfirmButton label={t('giveUp')} title={t('giveUp')} danger onConfirm={() => givingUp.run({ networkId })}>
          {t('giveUp.text')}
        </ConfirmButton>
      </Row>
    </Card>
  );
}
