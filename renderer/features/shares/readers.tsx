/**
 * Shows who can read the data that an owner shares with a partner. A sealed share is encrypted for these two only, whereas the network's
 * operator can read what a release up to 0.7.0 has shared without a seal. For a sealed share, the components also list what sealing does not protect.
 */
import { Lock, LockKeyhole, LockOpen } from 'lucide-react';
import type { ShareReadersView } from '../../../core/features/listings/operations/listings.ts';
import { limitsOfSealing } from '../../../core/features/shares/operations/shares.ts';
import type { ClaimedSeal } from '../../../electron/ipc-contract.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { type KeyValue, KeyValueList } from '../../ui/index.ts';
import { Lines } from '../listings/facts.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import styles from './readers.module.css';

type Level = ShareReadersView['level'];

interface WithReaders {
  readonly readers: ShareReadersView;
}

const icons = { partners: LockKeyhole, unconfirmed: Lock, vouched: Lock, operator: LockOpen } as const;

/**
 * Shows who can read a share, with a lock icon. Only the level `partners` is highlighted, because only there has the partner been confirmed
 * with its code. Without `text`, shows a short label for lists.
 */
export function Readers({ level, text }: { readonly level: Level; readonly text?: ShareReadersView['text'] }) {
  const t = useTexts('shares');
  const localize = useLocalizedText();
  const Icon = icons[level];
  return (
    <span className={styles.readers} data-level={level}>
      <Icon aria-hidden />
      <span>{text === undefined ? t(`readers.${level}`) : localize(text)}</span>
    </span>
  );
}

function Limits() {
  const localize = useLocalizedText();
  return (
    <div className={styles.limits}>
      <Lines lines={limitsOfSealing.map(localize)} />
    </div>
  );
}

/** Returns functions that give rows for a KeyValueList. */
export function useSealFacts() {
  const t = useTexts('shares');
  return {
    /** The row for a dialog in which the user creates or accepts a share. */
    readers: ({ readers }: WithReaders): KeyValue => ({
      label: t('readers'),
      value: <Readers {...readers} />,
      ...(readers.level === 'unconfirmed' && { help: t('readers.help') }),
    }),
    /** The row for a share's detail page, with the limits of sealing in a collapsed section. */
    folded: ({ readers }: WithReaders): KeyValue => ({ label: t('readers'), value: <FoldedReaders readers={readers} /> }),
  };
}

interface InvitedProps {
  readonly share: ClaimedSeal;
  /** Rows to show first. */
  readonly facts?: readonly KeyValue[];
  /** How to stop, if the share will not be listed under Shares. */
  readonly stop?: string;
}

/** Shows the partner, before accepting an invitation, who can read the data according to that invitation. */
export function InvitedSeal({ share, facts = [], stop }: InvitedProps) {
  const t = useTexts('shares');
  const seal = useSealFacts();
  const items = [
    ...facts,
    { label: t('sent'), value: t('sent.partner') },
    seal.readers(share),
    { label: t('stop'), value: stop ?? t('stop.partner') },
  ];
  return (
    <>
      <KeyValueList items={items} />
      {share.sealed && <SealDetails />}
    </>
  );
}

/** Folds away the limits of a seal, so that they do not hide the main facts of a consent dialog. */
export function SealDetails() {
  const t = useTexts('shares');
  const ui = useTexts('ui');
  return (
    <Disclosure title={ui('details')}>
      <p className={styles.limits}>{t('limits.lead')}</p>
      <Limits />
    </Disclosure>
  );
}

function FoldedReaders({ readers }: WithReaders) {
  const t = useTexts('shares');
  return (
    <>
      <Readers {...readers} />
      {readers.level !== 'operator' && (
        <Disclosure title={t('limits')}>
          <Limits />
        </Disclosure>
      )}
    </>
  );
}
