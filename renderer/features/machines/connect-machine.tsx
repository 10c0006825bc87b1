/**
 * The page "Connect a machine", which creates a source in two steps. The user first enters and tests the machine's address and login, and
 * then selects the values to collect. The same page edits these settings, and the trusted certificate, for an existing source.
 */

import { useState } from 'react';
import type { MachineItemView } from '../../../core/features/sources/operations/machines.ts';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import { DraftNotice, useDiscardForm, useField } from '../../app/drafts.tsx';
import { sourceRoute } from '../../app/item-routes.ts';
import { useTexts } from '../../app/texts.ts';
import { Notice, Page, PageHeader } from '../../ui/index.ts';
import { AddressStep } from './address-step.tsx';
import { useConnection } from './use-connection.ts';
import { type Picks, storedPick } from './value-picker.tsx';
import { ValuesStep } from './values-step.tsx';

export type TickedSeries = NonNullable<MachineItemView['series']>;

interface PageProps {
  readonly source: SourceView | undefined;
  readonly onStored: (name: string, series: readonly TickedSeries[]) => void;
}

export function ConnectMachine({ source, onStored }: PageProps) {
  const t = useTexts('machines');
  const ofFeeds = useTexts('feeds');
  const ofRepairs = useTexts('repairs');
  const connecting = useConnection();
  const discard = useDiscardForm();
  const { connection } = connecting;
  const [isPicking, setPicking] = useState(false);
  // The selected values survive a new connection test. For a new source, they apply only to the address at which they were selected.
  const [ticked, setTicked] = useField<{ readonly address: string | undefined; readonly picks: Picks }>('machine.ticked', () => ({
    address: source?.address,
    picks: new Map(source?.machine?.picks.map((id) => [id, storedPick(id)])),
  }));
  const picks: Picks = source !== undefined || ticked.address === connection?.address ? ticked.picks : new Map();
  return (
    <Page width="narrow">
      <PageHeader
        title={source === undefined ? t('title') : t('title.change', { name: source.name })}
        lead={t(isPicking ? (source === undefined ? 'lead.values' : 'lead.change') : 'lead')}
        back={source === undefined ? { to: '/feeds', label: ofFeeds('title') } : { to: sourceRoute(source.name), label: source.name }}
      />
      <DraftNotice />
      {source?.machine?.clientId && <Notice kind="warning">{ofRepairs('paused')}</Notice>}
      <div hidden={isPicking}>
        <AddressStep source={source} connecting={connecting} onConnected={() => setPicking(true)} />
      </div>
      {isPicking && connection !== null && (
        <ValuesStep
          source={source}
          connection={connection}
          connecting={connecting}
          picks={picks}
          onPicks={(next) => setTicked({ address: connection.address, picks: next })}
          onBack={() => setPicking(false)}
          onStored={(name) => {
            discard();
            onStored(
              name,
              [...picks.values()].flatMap(({ series }) => series ?? []),
            );
          }}
        />
      )}
    </Page>
  );
}
