/** The form that creates a company's authority. Another company then invites the authority into a network. */
import type { SubmitEvent } from 'react';
import { useState } from 'react';
import { networkNameMax } from '../../../core/base/limits.ts';
import { useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Card, Stack, TaskProgress, TextField } from '../../ui/index.ts';
import { chooseNetwork } from '../network/network-choice.tsx';
import styles from './first-start.module.css';

export function RunAuthority({ onDone }: { readonly onDone: (to: string) => void }) {
  const t = useTexts('first-start');
  const task = useTask('ownNetwork.createAuthority');
  const [name, setName] = useState('');
  const [host, setHost] = useState('');
  const [port, setPort] = useState('');
  const isPort = /^\d*$/.test(port) && Number(port) <= 65_535;
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (task.running) return;
    task.run({ name, host, port: Number(port) }).then(
      ({ networkId }) => {
        chooseNetwork(networkId);
        onDone('/authorities');
      },
      () => undefined, // TaskProgress shows the error
    );
  };
  return (
    <form onSubmit={submit} className={styles.form}>
      <Card>
        <Stack gap={5}>
          <TextField
            label={t('network.company')}
            help={t('network.company.help')}
            value={name}
            onChange={setName}
            isRequired
            maxLength={networkNameMax}
          />
          <TextField label={t('network.host')} help={t('network.host.help')} value={host} onChange={setHost} isRequired maxLength={253} />
          <TextField
            label={t('authority.port')}
            help={t('authority.port.help')}
            value={port}
            onChange={setPort}
            problem={isPort ? null : t('authority.port.problem')}
          />
        </Stack>
      </Card>
      <TaskProgress task={task} />
      <div className={styles.end}>
        <Button kind="primary" type="submit" busy={task.running} isDisabled={name.trim() === '' || host.trim() === '' || !isPort}>
          {t('authority.start')}
        </Button>
      </div>
    </form>
  );
}
