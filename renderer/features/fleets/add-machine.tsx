/**
 * The dialogs with which a buyer adds a machine to a fleet, or replaces a machine's feed. A fleet collects the feeds of many machines in
 * one table, so each feed must fit the fleet's template of columns. That is checked before anything is bought.
 */
import { useState } from 'react';
import type { FleetView } from '../../../core/features/fleets/operations/fleets.ts';
import type { ClaimedSeal, RequestOf, ResponseOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { call } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Dialog, FileChoice, formatTime, LinesNotice, Notice, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import type { PricedEntry } from '../listings/accepted.ts';
import { useKeepRunningChoice } from '../listings/keep-running.tsx';
import { InvitationFacts, InvitationStep } from '../shares/invitation-detail.tsx';
import { InvitedSeal } from '../shares/readers.tsx';
import { useInvitation } from '../shares/use-shares.ts';
import { JoinedFleet } from '../subscriptions/fleet-budget.tsx';
import { SubscribeDialog } from '../subscriptions/subscribe-dialog.tsx';
import { useFeedChoice } from './feed-choice.tsx';

interface Checked extends ResponseOf<'fleet.check'> {
  readonly choice: RequestOf<'fleet.add' | 'link.addMachine'>;
  /** Whether the invitation claims that the share is sealed. Set only if the feed came from an invitation file. */
  readonly share?: ClaimedSeal;
  /** The feed's catalogue entry, if the buyer must subscribe to it first. */
  readonly entry: PricedEntry | null;
}

export type MachineDialogs = ReturnType<typeof useMachineDialogs>;

export function useMachineDialogs(fleet: FleetView) {
  const [form, setForm] = useState<{ readonly replaced: string | null } | null>(null);
  const [checked, setChecked] = useState<Checked | null>(null);
  const [shareId, setShareId] = useState<string | null>(null);
  return {
    add: () => setForm({ replaced: null }),
    replace: (replaced: string) => setForm({ replaced }),
    showInvitation: setShareId,
    element: (
      <JoinedFleet value={fleet}>
        {form !== null && <ChooseDialog fleet={fleet.name} {...form} onChecked={setChecked} onClose={() => setForm(null)} />}
        {checked !== null && <AddDialog checked={checked} onInvited={setShareId} onClose={() => setChecked(null)} />}
        {shareId !== null && <InvitedDialog shareId={shareId} onClose={() => setShareId(null)} />}
      </JoinedFleet>
    ),
  };
}

interface ChooseProps {
  readonly fleet: string;
  readonly replaced: string | null;
  readonly onChecked: (checked: Checked) => void;
  readonly onClose: () => void;
}

function ChooseDialog({ fleet, replaced, onChecked, onClose }: ChooseProps) {
  const t = useTexts('fleets');
  const [machine, setMachine] = useState(replaced ?? '');
  const [file, setFile] = useState<FileView>();
  const field = <FileChoice kind="invitation" label={t('file.choose')} file={file} onChange={setFile} />;
  const { way, listing, fields } = useFeedChoice(t('add.from'), { label: t('by.invitation'), field });
  const feed = way === 'file' ? file && { file: file.token } : listing && { listing };
  const replaces = replaced !== null;
  const check = async (choice: Checked['choice']) => {
    if ('file' in choice) return onChecked({ ...(await call('link.checkMachine', choice)), choice, entry: null });
    const result = await call('fleet.check', choice);
    // A feed that was chosen by its subscription needs no new one. Even an ended subscription can join the fleet, with its past deliveries.
    const mustSubscribe = way === 'link' && result.subscriptionId === null;
    onChecked({ ...result, choice, entry: mustSubscribe ? await call('listing.get', { listing: choice.listing }) : null });
  };
  const onConfirm = feed && machine.trim() !== '' ? () => check({ name: fleet, machine, replaces, ...feed }) : null;
  return (
    <DecisionDialog title={t(replaces ? 'replace' : 'add')} confirmLabel={t('add.check')} onConfirm={onConfirm} onClose={onClose}>
      <TextField
        label={t('name')}
        value={machine}
        onChange={setMachine}
        maxLength={80}
        help={t('add.help')}
        isDisabled={replaces}
        autoFocus
      />
      {fields}
    </DecisionDialog>
  );
}

interface AddProps {
  readonly checked: Checked;
  readonly onInvited: (shareId: string | null) => void;
  readonly onClose: () => void;
}

function AddDialog({ checked: { choice, entry, subscriptionId, fromMs, warnings, share }, onInvited, onClose }: AddProps) {
  const t = useTexts('fleets');
  const language = useLanguage();
  const keep = useKeepRunningChoice();
  const isInvited = 'file' in choice && subscriptionId === null;
  const add = async () => {
    if ('file' in choice) onInvited((await call('link.addMachine', choice)).shareId);
    else await call('fleet.add', choice);
    if (isInvited) keep.save();
  };
  const notice = (
    <>
      {fromMs !== null && <Notice>{t('replace.from', { time: formatTime(fromMs, language) })}</Notice>}
      <LinesNotice kind="warning" lines={warnings} />
    </>
  );
  if (entry?.priced.feed)
    return (
      <SubscribeDialog entry={entry} cadence={entry.priced.feed} earliestMs={fromMs} notice={notice} onSubscribed={add} onClose={onClose} />
    );
  return (
    <DecisionDialog title={t('add.title', { machine: choice.machine })} confirmLabel={t('add.confirm')} onConfirm={add} onClose={onClose}>
      <Text>{t(isInvited ? 'add.invited' : 'add.subscribed')}</Text>
      {notice}
      {isInvited && share && <InvitedSeal share={share} stop={t('add.stop')} />}
      {isInvited && keep.field}
    </DecisionDialog>
  );
}

/**
 * Asks the buyer to consent to an accepted invitation. Then shows the code that the owner must confirm, until the first delivery arrives.
 */
function InvitedDialog({ shareId, onClose }: { readonly shareId: string; readonly onClose: () => void }) {
  const t = useTexts('shares');
  const invitation = useInvitation(shareId);
  if (invitation === undefined || invitation.state === 'receiving') return null;
  return (
    <Dialog isOpen title={t('invitation', { title: invitation.title })} onClose={onClose} gap={4}>
      <InvitationStep invitation={invitation} />
      <InvitationFacts invitation={invitation} />
    </Dialog>
  );
}
