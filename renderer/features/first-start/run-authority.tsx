/**
 * The setup form for a company that wants to help run a network. It creates the company's node, which has validators, storage and an
 * authority (the service that admits members and issues their keys). Optionally, it creates only the authority.
 */

import { useState } from 'react';
import { networkNameMax } from '../../../core/base/limits.ts';
import { useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, Card, Checkbox, Form, TaskProgress, TextField } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { chooseNetwork } from '../network/network-choice.tsx';
import { freePorts, PortFields, parsePorts } from '../node/port-fields.tsx';
import { useRestartChoice } from '../restart/restart-choice.tsx';

export function RunAuthority({ onDone }: { readonly onDone: (to: string) => void }) {
  const t = useTexts('first-start');
  const node = useTask('ownNetwork.createNode');
  const authority = useTask('ownNetwork.createAuthority');
  const restart = useRestartChoice();
  const [name, setName] = useField('node.name', '');
  const [host, setHost] = useField('node.host', '');
  const [typed, setTyped] = useField('node.typed', freePorts);
  const [isAuthorityOnly, setAuthorityOnly] = useState(false);
  const ports = parsePorts(isAuthorityOnly ? { ...typed, validatorPort: '' } : typed);
  const isRunning = node.running || authority.running;
  const submit = () => {
    if (isRunning || ports === null) return;
    const creating = isAuthorityOnly ? authority.run({ name, host, port: ports.port }) : node.run({ name, host, ...ports });
    creating.then(
      ({ networkId }) => {
        restart.save();
        chooseNetwork(networkId);
        onDone('/authorities');
      },
      () => undefined, // TaskProgress shows the error
    );
  };
  return (
    <Form onSubmit={submit} gap={5}>
      <Card gap={5}>
        <TextField
          label={t('network.company')}
          help={t('network.company.help')}
          value={name}
          onChange={setName}
          isRequired
          maxLength={networkNameMax}
        />
        <TextField
          label={t('network.host')}
          help={t(isAuthorityOnly ? 'network.host.help' : 'node.host.help')}
          value={host}
          onChange={setHost}
          isRequired
          maxLength={253}
        />
        <PortFields value={typed} onChange={setTyped} hasValidators={!isAuthorityOnly} />
        <Disclosure title={t('network.more')}>
          <Checkbox isSelected={isAuthorityOnly} onChange={setAuthorityOnly} help={t('authority.only.help')}>
            {t('authority.only')}
          </Checkbox>
        </Disclosure>
        {restart.field}
      </Card>
      {isAuthorityOnly ? <TaskProgress task={authority} /> : <TaskProgress task={node} />}
      <ButtonRow
        justify="end"
        kind="primary"
        type="submit"
        busy={isRunning}
        isDisabled={name.trim() === '' || host.trim() === '' || ports === null}
      >
        {t('authority.start')}
      </ButtonRow>
    </Form>
  );
}
