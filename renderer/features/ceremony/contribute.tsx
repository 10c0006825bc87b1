/**
 * Lets a member take part in a ceremony, in which members together make the network's proving keys, so that no single party can forge
 * proofs. This file has the invitation on the Home screen, and the form for contributing.
 */

import { useState } from 'react';
import { networkNameMax } from '../../../core/base/limits.ts';
import type { CeremonyView, TrustView } from '../../../core/platform/operations/network.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { ButtonRow, Card, ErrorPanel, formatTime, LinkButton, Notice, Section, Text, TextField } from '../../ui/index.ts';
import { TaskRow } from '../tasks/index.tsx';
import { CheckedKeys, Contributors, titleOf } from './contributors.tsx';

/** Polls the ceremony's state, because no event announces a ceremony. Only enrolled members poll, because only they may contribute. */
function useCeremony(everyMs: number) {
  const enabled = useCall('identity.get', {}).data?.state === 'enrolled';
  const { data, error } = useCall('ceremony.get', {}, { enabled, everyMs });
  const { open = null, mine = [], dropped = false } = data ?? {};
  const hasContributed = open?.contributors.some(({ code, phase }) => phase === open.phase && mine.includes(code)) ?? false;
  return { open, mine, dropped, error, hasContributed, isWanted: open?.isClosed === false && !hasContributed };
}

export function CeremonyCall() {
  const t = useTexts('ceremony');
  const { open, dropped, isWanted } = useCeremony(60_000);
  const action = <LinkButton to="/settings/network">{t('show')}</LinkButton>;
  if (dropped)
    return (
      <Notice kind="danger" title={t('dropped')} action={action}>
        {t('dropped.text')}
      </Notice>
    );
  return (
    isWanted &&
    !open?.isRehearsal && (
      <Notice title={t('open')} action={action}>
        {t('open.text')}
      </Notice>
    )
  );
}

export function MemberKeys({ trust }: { readonly trust: TrustView }) {
  const t = useTexts('ceremony');
  const { open, mine, dropped, error, hasContributed, isWanted } = useCeremony(5_000);
  return (
    <Section title={t('title')} gap={3}>
      {dropped && (
        <Notice kind="danger" title={t('dropped')}>
          {t('dropped.text')}
        </Notice>
      )}
      <CheckedKeys {...trust} mine={mine} />
      {error !== null && <Text tone="quiet">{t('unknown')}</Text>}
      {open !== null && (
        <Card title={t(titleOf(open), { host: open.host })} gap={3}>
          {isWanted ? <Contribute ceremony={open} /> : <Text>{t(hasContributed ? 'contributed' : 'closed')}</Text>}
          <Contributors contributors={open.contributors} qualityContributors={open.quality?.contributors} mine={mine} />
        </Card>
      )}
    </Section>
  );
}

function Contribute({ ceremony: { busyUntilMs, isRehearsal } }: { readonly ceremony: CeremonyView }) {
  const t = useTexts('ceremony');
  const language = useLanguage();
  const [name, setName] = useState('');
  const contributing = useTask('ceremony.contribute');
  // A contribution keeps running if the user leaves this screen. When the user returns, the app's task list still has the running task.
  const task = useCall('app.tasks', {}).data?.find(({ kind, state }) => kind === contributing.channel && state === 'running');
  if (task !== undefined)
    return (
      <ul>
        <TaskRow task={task} />
      </ul>
    );
  return (
    <>
      <Text>{isRehearsal ? t('rehearsal.text') : `${t('open.text')} ${t('contribute.text')}`}</Text>
      <TextField
        label={t('name')}
        help={t('name.help')}
        value={name}
        onChange={setName}
        placeholder={t('anonymous')}
        maxLength={networkNameMax}
      />
      {busyUntilMs !== null && <Text tone="quiet">{t('busy', { time: formatTime(busyUntilMs, language) })}</Text>}
      <ButtonRow kind="primary" busy={contributing.running} onPress={() => contributing.start({ name: name.trim() || t('anonymous') })}>
        {t('contribute')}
      </ButtonRow>
      <ErrorPanel error={contributing.error} compact />
    </>
  );
}
