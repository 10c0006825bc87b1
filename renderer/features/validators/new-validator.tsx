/**
 * The form that sets up a validator on this computer for an existing network. A closed network, whose chain outsiders cannot read, accepts
 * validators only as part of a company's node. For such a network, the form directs the user to a node instead.
 */
import { useState } from 'react';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, Form, Notice, Query, Select, Stack, TaskProgress, TextField } from '../../ui/index.ts';
import { NetworkFile } from '../first-start/network-file.tsx';
import { RunAuthority } from '../first-start/run-authority.tsx';

interface NewValidatorProps {
  /** Called with the route of the screen that shows the new validator or node. */
  readonly onDone: (to: string) => void;
}

export function NewValidator({ onDone }: NewValidatorProps) {
  const t = useTexts('network');
  const networks = useApp().networks.filter(({ stage }) => stage === 'ready');
  const [chosen, setChosen] = useState(networks[0]?.id ?? 'file');
  const [file, setFile] = useState<string | null>(null);
  return (
    <Stack gap={4}>
      {networks.length > 0 && (
        <Select
          label={t('chooseNetwork')}
          value={chosen}
          onChange={setChosen}
          options={[...networks.map(({ id, name }) => ({ id, label: name })), { id: 'file', label: t('networkOfOthers') }]}
        />
      )}
      {chosen !== 'file' && <ForOwnNetwork networkId={chosen} onDone={onDone} />}
      {chosen === 'file' && (file === null ? <NetworkFile onAccept={setFile} /> : <ForOtherNetwork file={file} onDone={onDone} />)}
    </Stack>
  );
}

function ForOwnNetwork({ networkId, onDone }: NewValidatorProps & { readonly networkId: string }) {
  const t = useTexts('network');
  const contents = useCall('ownNetwork.file', { networkId });
  return (
    <Query result={contents}>
      {({ isClosed }) =>
        isClosed ? <Notice>{t('newValidatorOwnNode')}</Notice> : <ValidatorForm network={{ own: networkId }} onDone={onDone} />
      }
    </Query>
  );
}

function ForOtherNetwork({ file, onDone }: NewValidatorProps & { readonly file: string }) {
  const t = useTexts('network');
  const contents = useCall('file.readNetwork', { file });
  return (
    <Query result={contents}>
      {({ isClosed, name }) =>
        isClosed ? (
          <>
            <Notice>{t('newValidatorNeedsNode', { name })}</Notice>
            <RunAuthority onDone={onDone} />
          </>
        ) : (
          <ValidatorForm network={{ file }} onDone={onDone} />
        )
      }
    </Query>
  );
}

function ValidatorForm({ network, onDone }: NewValidatorProps & Pick<RequestOf<'validator.join'>, 'network'>) {
  const t = useTexts('network');
  const joining = useTask('validator.join');
  const [host, setHost] = useState('127.0.0.1');
  const submit = () => {
    if (joining.running) return;
    joining.start({ network, host: host.trim() }, () => onDone('/validators/own'));
  };
  return (
    <Form onSubmit={submit} gap={4}>
      <TextField
        label={t('validatorHost')}
        value={host}
        onChange={setHost}
        help={t('validatorHostHelp')}
        problem={host.trim() === '' ? t('validatorHostMissing') : null}
        maxLength={255}
        mono
        isRequired
      />
      <TaskProgress task={joining} />
      <ButtonRow kind="primary" type="submit" isDisabled={host.trim() === ''} busy={joining.running}>
        {t('makeValidator')}
      </ButtonRow>
    </Form>
  );
}
