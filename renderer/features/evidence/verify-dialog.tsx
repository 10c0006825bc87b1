/**
 * The dialog in which an auditor verifies a trade offline. The user chooses the trade's evidence file, and the signed file of the network
 * in which the trade took place, unless that is the user's own network. If the evidence includes the data, the user can save it as a table,
 * or compare it with that of other evidence.
 */
import { FileDown } from 'lucide-react';
import { useState } from 'react';
import type { FileView } from '../../../electron/views.ts';
import { errorViewOf, useCall, useTask } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Dialog, FileChoice, KeyValueList, MenuButton, Notice, Row, TaskProgress } from '../../ui/index.ts';
import { useFormatItems } from '../received/saving.tsx';
import { Comparison } from './comparison.tsx';
import { VerifiedTrade } from './verified-trade.tsx';

export default function VerifyDialog({ onClose }: { readonly onClose: () => void }) {
  const t = useTexts('evidence');
  const localize = useLocalizedText();
  const formatItems = useFormatItems();
  const [file, setFile] = useState<FileView>();
  const [network, setNetwork] = useState<FileView>();
  const verifying = useTask('evidence.verify');
  const exporting = useTask('evidence.export');
  // The query fails without a profile, and the user must then choose a file.
  const ownNetwork = useCall('network.file', {}).data;
  const networkName = network?.name ?? (ownNetwork && t('networkFile.own', { name: ownNetwork.name }));
  const chosen = file && networkName !== undefined ? { file: file.token, network: network?.token } : undefined;
  const refusal = verifying.error && errorViewOf(verifying.error);
  const large = refusal?.code === 'EVIDENCE_TABLE_LARGE' && !verifying.running ? refusal : undefined;
  const result = verifying.value;
  const savedPath = exporting.value?.path;
  const startOver = () => {
    verifying.reset();
    exporting.reset();
  };

  const choose = (set: (chosenFile: FileView) => void) => (chosenFile: FileView) => {
    startOver();
    set(chosenFile);
  };

  // The files can be changed only while there is no result, so a result is never shown beside the name of a different file.
  const canChoose = result === undefined && !verifying.running;
  const choices = [
    {
      label: t('file'),
      value: canChoose ? <FileChoice kind="evidence" label={t('file.choose')} file={file} onChange={choose(setFile)} /> : file?.name,
    },
    {
      label: t('networkFile'),
      value: canChoose ? (
        <Row wrap>
          {networkName}
          <FileChoice kind="network" label={t('networkFile.choose')} file={undefined} onChange={choose(setNetwork)} />
        </Row>
      ) : (
        networkName
      ),
      help: t(ownNetwork && !network ? 'networkFile.own-help' : 'networkFile.help'),
    },
  ];
  const footer =
    result === undefined ? (
      <Button
        kind="primary"
        isDisabled={!chosen}
        busy={verifying.running}
        onPress={() => chosen && verifying.start({ ...chosen, acceptLarge: large !== undefined })}
      >
        {t(large ? 'verify.anyway' : 'verify.start')}
      </Button>
    ) : (
      <>
        <Button isDisabled={exporting.running} onPress={startOver}>
          {t('verify.another')}
        </Button>
        {chosen && result.rows !== null && (
          <MenuButton
            label={t('table.save')}
            kind="primary"
            icon={<FileDown />}
            busy={exporting.running}
            items={formatItems((format) => () => exporting.start({ ...chosen, format, acceptLarge: true }))}
          />
        )}
      </>
    );
  return (
    <Dialog isOpen onClose={onClose} title={t('verify')} lead={t('verify.lead')} size="large" footer={footer} isDismissable={false} gap={4}>
      <KeyValueList items={choices} />
      {large ? (
        <Notice kind="warning" title={t('large')}>
          {localize(large.what)} {localize(large.remedy)}
        </Notice>
      ) : (
        <TaskProgress task={verifying} />
      )}
      <TaskProgress task={exporting} />
      {savedPath && <Notice kind="success">{t('table.saved', { path: savedPath })}</Notice>}
      {result !== undefined && (
        <VerifiedTrade view={result}>{chosen && result.rows !== null && <Comparison first={chosen} />}</VerifiedTrade>
      )}
    </Dialog>
  );
}
