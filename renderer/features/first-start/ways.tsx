/**
 * The cards and the menu of the welcome screen.
 * Each starts one way of setting up the app, such as joining a network, trying the sample data or restoring a profile.
 */
import { ChevronDown, FlaskConical, FolderOpen, type LucideIcon, MailOpen, Network, Waypoints } from 'lucide-react';
import { Button as AriaButton } from 'react-aria-components';
import { isStandalone } from '../../../electron/views.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { MenuButton, Stack, Text } from '../../ui/index.ts';
import { useOpenVerifier } from '../evidence/verifier.tsx';
import styles from './first-start.module.css';

export type Way = 'files' | 'network' | 'join' | 'share' | 'collect' | 'run' | 'sample' | 'restore' | 'authority' | 'validator';

interface WaysProps {
  readonly onChoose: (way: Way) => void;
}

interface WayCard {
  readonly way: Way;
  readonly icon: LucideIcon;
  /** The key of the card's UI texts. The default is `way`. */
  readonly texts?: string;
}

const welcomeCards: readonly WayCard[] = [
  { way: 'sample', icon: FlaskConical },
  { way: 'files', icon: FolderOpen },
  { way: 'join', icon: MailOpen, texts: 'invited' },
];
const sharingCards: readonly WayCard[] = [
  { way: 'run', icon: Network },
  { way: 'join', icon: Waypoints },
];
const makerCards: readonly WayCard[] = [
  { way: 'run', icon: Network, texts: 'collect.run' },
  { way: 'join', icon: Waypoints, texts: 'collect.join' },
];
const otherWays: readonly Way[] = ['restore', 'share', 'collect', 'run', 'validator', 'authority'];

export function WelcomeWays({ onChoose }: WaysProps) {
  const t = useTexts('first-start');
  const openVerifier = useOpenVerifier();
  const items = [
    ...otherWays.map((way) => ({ id: way, label: t(`way.${way}`), onAction: () => onChoose(way) })),
    { label: t('way.evidence'), onAction: openVerifier },
  ];
  return (
    <>
      <WayCards cards={welcomeCards} onChoose={onChoose} />
      <div className={styles.center}>
        <MenuButton label={t('way.other')} icon={<ChevronDown />} items={items} />
      </div>
    </>
  );
}

export function JoiningWays({ onChoose }: WaysProps) {
  return <WayCards cards={sharingCards.toReversed()} onChoose={onChoose} />;
}

export function MakerWays({ onChoose }: WaysProps) {
  return <WayCards cards={makerCards} onChoose={onChoose} />;
}

/** The step after "Share data with a partner". It asks whether the user hosts the network, or joins an existing one. */
export function SharingWays({ onChoose }: WaysProps) {
  const t = useTexts('first-start');
  const { profiles } = useApp();
  return (
    <Stack gap={4}>
      <WayCards cards={sharingCards} onChoose={onChoose} />
      <Text tone="quiet">{t('way.share.hint')}</Text>
      {!profiles.every(isStandalone) && <Text tone="quiet">{t('way.share.member')}</Text>}
    </Stack>
  );
}

function WayCards({ cards, onChoose }: WaysProps & { readonly cards: readonly WayCard[] }) {
  const t = useTexts('first-start');
  return (
    <ul className={styles.ways}>
      {cards.map(({ way, icon: Icon, texts = way }, position) => (
        <li key={way}>
          <AriaButton className={styles.way ?? ''} onPress={() => onChoose(way)} autoFocus={position === 0}>
            <span className={styles.wayIcon}>
              <Icon />
            </span>
            <span className={styles.wayTitle}>{t(`way.${texts}`)}</span>
            <span className={styles.wayText}>{t(`way.${texts}.text`)}</span>
          </AriaButton>
        </li>
      ))}
    </ul>
  );
}
