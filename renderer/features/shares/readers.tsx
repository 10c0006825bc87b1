/** Shows who can read a share, and the limits of its seal. */
import { Lock, LockKeyhole, LockOpen } from 'lucide-react';
import { limitsOfSealing, type ShareReadersView } from '../../../core/operations/shares.ts';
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

/** Only the level `partners` stands out, because only the code earns it. Without a text, it shows a short label for lists. */
export function Readers({ level, text }: { readonly level: Level; readonly text?: ShareReadersView['text'] }) {
  const t = useTexts('shares');
  const inWords = useLocalizedText();
  const Icon = icons[level];
  return (
    <span className={styles.readers} data-level={level}>
      <Icon aria-hidden />
      <span>{text === undefined ? t(`readers.${level}`) : inWords(text)}</span>
    </span>
  );
}

function Limits() {
  const inWords = useLocalizedText();
  return (
    <div className={styles.limits}>
      <Lines lines={limitsOfSealing.map(inWords)} />
    </div>
  );
}

/** Returns functions that give rows for a KeyValueList. */
export function useSealFacts() {
  const t = useTexts('shares');
  return {
    /** For a dialog in which somebody agrees to a share. */
    readers: ({ readers }: WithReaders): KeyValue => ({
      label: t('readers'),
      value: <Readers {...readers} />,
      ...(readers.level === 'unconfirmed' && { help: t('readers.help') }),
    }),
    limits: ({ sealed }: { readonly sealed: boolean }): KeyValue[] => (sealed ? [{ label: t('limits'), value: <Limits /> }] : []),
    /** For the page of a share, where the limits are folded away. */
    folded: ({ readers }: WithReaders): KeyValue => ({ label: t('readers'), value: <FoldedReaders readers={readers} /> }),
  };
}

/** What an invitation says about its seal, for the step in which the partner accepts it. */
export function InvitedSeal({ share }: { readonly share: ClaimedSeal }) {
  const seal = useSealFacts();
  return <KeyValueList items={[seal.readers(share), ...seal.limits(share)]} />;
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
