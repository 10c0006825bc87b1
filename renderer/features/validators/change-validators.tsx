/**
 * The dialog in which an operator adds, replaces or removes a validator, one of the servers that vote on the network's blocks.
 * Validators form groups, and each group needs a majority to vote.
 * The dialog explains the consequences, and shows progress until the change is recorded on the chain.
 */
import { useState } from 'react';
import { hostAndPort } from '../../../core/base/hosts.ts';
import { majorityOf } from '../../../core/base/quorums.ts';
import type { ListedValidatorView, ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import type { JoinedValidatorView } from '../../../electron/views.ts';
import { isProposed, useAction, useCall, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  Copyable,
  Dialog,
  DropZone,
  ErrorPanel,
  KeyValueList,
  Notice,
  RadioCards,
  Select,
  shortHex,
  TaskProgress,
  Text,
  toast,
} from '../../ui/index.ts';
import { useMemberName } from './member-name.ts';

export type WantedChange =
  | { readonly kind: 'add'; readonly group: number }
  | { readonly kind: 'replace'; readonly key: string }
  | { readonly kind: 'remove'; readonly key: string };

export interface ChangeValidatorsProps {
  readonly networkId: string;
  readonly seen: ValidatorsView;
  readonly change: WantedChange;
  /** Set if the operator has already chosen the incoming validator. The dialog then asks for the group instead. */
  readonly incoming?: { readonly validatorId: string; readonly onGroup: (group: number) => void; readonly onAdded: () => void };
  readonly onClose: () => void;
}

export function ChangeValidators({ networkId, seen, change, incoming, onClose }: ChangeValidatorsProps) {
  const t = useTexts('network');
  const nameOf = useMemberName(seen.groups);
  const joining = useTask('validator.join');
  const following = useTask('validator.follow');
  const changing = useTask('ownNetwork.changeValidators');
  const validators = useCall('validator.list', {});
  const [wanted, setWanted] = useState(incoming?.validatorId ?? null);
  const [inFile, setInFile] = useState<ListedValidatorView | null>(null);
  const members = new Set(seen.groups.flat().map(({ key }) => key));
  const waiting = (validators.data ?? []).filter((validator) => validator.networkId === networkId && !members.has(validator.listed.key));
  // A closed network gives no blocks to a validator outside its nodes, so this computer cannot make a new one.
  const isClosed = useCall('ownNetwork.file', { networkId }).data?.isClosed === true;
  // Until the user chooses, select a running validator that is already waiting to join.
  const chosen = wanted ?? waiting.find(({ standing }) => standing !== null)?.id ?? (isClosed ? 'file' : 'new');
  const candidate = chosen === 'file' ? inFile : (waiting.find(({ id }) => id === chosen)?.listed ?? null);
  const isMember = candidate !== null && members.has(candidate.key) && !(change.kind === 'replace' && change.key === candidate.key);
  const authorities = useAction('ownNetwork.authorities');
  const busy = joining.running || following.running || changing.running;
  const isReady = change.kind === 'remove' || chosen === 'new' || (candidate !== null && !isMember);

  const listed = async (): Promise<ListedValidatorView> => {
    if (chosen === 'file' && inFile !== null) return inFile;
    const own = (await authorities.run({ networkId })).members.find(({ isOwn }) => isOwn);
    const host = own === undefined ? '127.0.0.1' : new URL(own.url).hostname;
    const made = candidate === null ? await joining.run({ network: { own: networkId }, host }) : { validatorId: chosen, listed: candidate };
    // Select this validator in the dialog, so that a retry reuses it instead of creating another validator.
    setWanted(made.validatorId);
    // Let the new validator catch up with the chain first.
    // As soon as the change takes effect, the validator's group may need its vote for a majority.
    await following.run({ validatorId: made.validatorId, height: seen.height });
    return made.listed;
  };
  const buildChange = async (): Promise<RequestOf<'ownNetwork.changeValidators'>['change']> => {
    if (change.kind === 'remove') return { kind: 'remove', key: change.key };
    if (change.kind === 'replace') return { kind: 'replace', key: change.key, by: await listed() };
    return { kind: 'add', group: change.group, validator: await listed() };
  };
  const perform = async () => {
    const { blockNumber } = await changing.run({ networkId, change: await buildChange() });
    toast({ kind: 'success', text: t('validatorsChanged', { block: blockNumber }) });
    onClose();
    incoming?.onAdded();
  };

  const group = change.kind === 'add' ? change.group : seen.groups.findIndex((all) => all.some(({ key }) => key === change.key));
  const size = (seen.groups[group]?.length ?? 0) + { add: 1, replace: 0, remove: -1 }[change.kind];
  const values = {
    member: change.kind === 'add' ? '' : nameOf(change.key),
    group: group + 1,
    members: size,
    majority: majorityOf(size),
  };
  return (
    <Dialog
      isOpen
      onClose={onClose}
      isDismissable={!busy}
      title={t(`${change.kind}Title`, values)}
      footer={
        <>
          <Button onPress={onClose}>{t(busy || isProposed(changing.error) ? 'changeGoesOn' : 'changeNothing')}</Button>
          <Button
            kind={change.kind === 'remove' ? 'danger' : 'primary'}
            busy={busy}
            isDisabled={!isReady || isProposed(changing.error)}
            onPress={() => {
              perform().catch(() => undefined); // TaskProgress shows the error
            }}
          >
            {t(`${change.kind}Member`, values)}
          </Button>
        </>
      }
      gap={4}
    >
      {incoming !== undefined && (
        <Select
          label={t('group')}
          value={String(group)}
          onChange={(id) => incoming.onGroup(Number(id))}
          isDisabled={busy}
          options={seen.groups.map((all, index) => ({
            id: String(index),
            label: t('groupSize', { group: index + 1, size: all.length }),
          }))}
        />
      )}
      <p>{t(`${change.kind}Text`, values)}</p>
      {change.kind !== 'remove' && incoming === undefined && (
        <CandidateChoice
          waiting={waiting}
          chosen={chosen}
          onChoose={setWanted}
          inFile={inFile}
          onFile={setInFile}
          isClosed={isClosed}
          isDisabled={busy}
        />
      )}
      {isMember && <Text tone="danger">{t('alreadyMember', { member: nameOf(candidate.key) })}</Text>}
      <ErrorPanel error={authorities.error} compact />
      <TaskProgress task={joining} />
      <TaskProgress task={following} />
      <TaskProgress task={changing} />
    </Dialog>
  );
}

interface CandidateChoiceProps {
  /** Validators on this computer that sync the network's chain but are not in a group yet. */
  readonly waiting: readonly JoinedValidatorView[];
  readonly chosen: string;
  readonly onChoose: (id: string) => void;
  readonly inFile: ListedValidatorView | null;
  readonly onFile: (validator: ListedValidatorView | null) => void;
  readonly isClosed: boolean;
  readonly isDisabled: boolean;
}

/** Lets the operator choose the incoming validator: one that is waiting on this computer, a new one, or one from a file. */
function CandidateChoice({ waiting, chosen, onChoose, inFile, onFile, isClosed, isDisabled }: CandidateChoiceProps) {
  const t = useTexts('network');
  const reading = useAction('file.readValidator');
  return (
    <>
      {isClosed && <Notice>{t('newValidatorOwnNode')}</Notice>}
      <RadioCards
        label={t('comer')}
        value={chosen}
        onChange={onChoose}
        options={[
          ...waiting.map(({ id, listed, standing }) => ({
            id,
            title: t('comerHere', { key: shortHex(listed.key) }),
            detail: standing === null ? t('comerSilent') : t('follows', { block: standing.height }),
            isDisabled,
          })),
          { id: 'new', title: t('comerNew'), detail: t('comerNewText'), isDisabled: isDisabled || isClosed },
          { id: 'file', title: t('comerFile'), detail: t('comerFileText'), isDisabled },
        ]}
      />
      {chosen === 'file' && (
        <>
          <DropZone
            kind="validator"
            compact
            title={t('comerDrop')}
            onFile={({ token }) => {
              onFile(null);
              reading.run({ file: token }).then(onFile, () => undefined); // the error panel below shows the error
            }}
          />
          <ErrorPanel error={reading.error} compact />
          {inFile === null && <Text tone="quiet">{t('comerFileMissing')}</Text>}
          {inFile !== null && (
            <KeyValueList
              items={[
                { label: t('key'), value: <Copyable text={inFile.key} label={t('key')} /> },
                { label: t('listensAt'), value: hostAndPort(inFile) },
              ]}
            />
          )}
        </>
      )}
    </>
  );
}
