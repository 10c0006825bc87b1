/** The validators of a network that runs on this computer. */

import { useTexts } from '../../app/texts.ts';
import { Page, PageHeader } from '../../ui/index.ts';
import { JoinedValidators } from '../advanced/joined-validators.tsx';
import { useOwnNetwork, WhileRunning } from '../network/network-choice.tsx';
import { Validators } from './validators.tsx';

/** If this computer hosts no network, the screen shows the validators that the computer runs for other networks. */
export default function ValidatorsScreen() {
  const t = useTexts('network');
  const { network, choice } = useOwnNetwork();
  return (
    <Page>
      <PageHeader title={t('validators')} lead={t('validatorsLead')} actions={choice} />
      {network === null ? (
        <JoinedValidators />
      ) : (
        <WhileRunning network={network}>{(running) => <Validators key={running.id} network={running} />}</WhileRunning>
      )}
    </Page>
  );
}
