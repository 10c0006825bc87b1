/**
 * The operator's screen for validators, the servers that store the blockchain and vote on new blocks.
 * It shows the validators of the selected network that this computer hosts.
 * Under `/validators/own`, it shows the individual validators that the user runs for any network.
 */

import { ArrowLeft, Server } from 'lucide-react';
import { useRoute } from 'wouter';
import { useTexts } from '../../app/texts.ts';
import { LinkButton, Page, PageHeader } from '../../ui/index.ts';
import { useOwnNetwork, WhileRunning } from '../network/network-choice.tsx';
import { JoinedValidators } from './joined-validators.tsx';
import { Recoveries } from './recoveries.tsx';
import { Validators } from './validators.tsx';

export default function ValidatorsScreen() {
  const t = useTexts('network');
  const { network, choice } = useOwnNetwork();
  const [showsOwn] = useRoute('/validators/own');
  if (network === null || showsOwn) {
    const back = network && (
      <LinkButton to="/validators" icon={<ArrowLeft />}>
        {t('allValidators')}
      </LinkButton>
    );
    return (
      <Page>
        <PageHeader title={t('validators')} lead={t('validatorsLead')} actions={back} />
        <Recoveries />
        <JoinedValidators />
      </Page>
    );
  }
  const actions = (
    <>
      {choice}
      <LinkButton to="/validators/own" icon={<Server />}>
        {t('newValidator')}
      </LinkButton>
    </>
  );
  return (
    <Page>
      <PageHeader title={t('validators')} lead={t('validatorsLead')} actions={actions} />
      <Recoveries />
      <WhileRunning network={network}>{(running) => <Validators key={running.id} network={running} />}</WhileRunning>
    </Page>
  );
}
