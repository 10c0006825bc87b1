/** The settings screen: a list of sections, with the selected section beside it. */
import { Archive, Fingerprint, Info, LockKeyhole, type LucideIcon, Network, ServerCog, SlidersHorizontal, UserRound } from 'lucide-react';
import type { ComponentType } from 'react';
import { Link, useRoute } from 'wouter';
import { operatorPath } from '../../app/routes.tsx';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { useTrader } from '../../app/trader.ts';
import { classNames, LinkButton, Row } from '../../ui/index.ts';
import { JoinedNetwork } from '../network/joined-network.tsx';
import { WebhookSection } from '../network/webhook.tsx';
import { AboutSettings } from './about-settings.tsx';
import { BackupSettings } from './backup-settings.tsx';
import { GeneralSettings } from './general-settings.tsx';
import { IdentitySettings } from './identity-settings.tsx';
import { LockSettings } from './lock-settings.tsx';
import { MovedNetwork } from './moved-network.tsx';
import { ProfileSettings } from './profile-settings.tsx';
import { ServiceSettings } from './service-settings.tsx';
import styles from './settings.module.css';
import { hasSettingsPart, type settingsTopics } from './topics.ts';

interface Part {
  readonly id: keyof typeof settingsTopics;
  readonly icon: LucideIcon;
  readonly Content: ComponentType;
}
const parts: readonly Part[] = [
  { id: 'general', icon: SlidersHorizontal, Content: GeneralSettings },
  { id: 'profile', icon: UserRound, Content: ProfileSettings },
  { id: 'identity', icon: Fingerprint, Content: IdentitySettings },
  { id: 'network', icon: Network, Content: NetworkSettings },
  { id: 'backup', icon: Archive, Content: BackupSettings },
  { id: 'lock', icon: LockKeyhole, Content: LockSettings },
  { id: 'services', icon: ServerCog, Content: ServiceSettings },
  { id: 'about', icon: Info, Content: AboutSettings },
];

export default function Settings() {
  const t = useTexts('settings');
  const profile = useTrader();
  const [, params] = useRoute('/settings/:part/*?');
  const available = parts.filter(({ id }) => hasSettingsPart(profile, id));
  const chosen = available.find(({ id }) => id === params?.part) ?? available[0];
  if (chosen === undefined) return null;
  return (
    <div className={styles.page}>
      <nav aria-label={t('title')} className={styles.parts}>
        <h1 className={styles.title}>{t('title')}</h1>
        <ul>
          {available.map(({ id, icon: Icon }) => (
            <li key={id}>
              <Link
                to={`/settings/${id}`}
                className={classNames(styles.part, id === chosen.id && styles.chosen)}
                {...(id === chosen.id ? { 'aria-current': 'page' as const } : {})}
              >
                <Icon />
                {t(`part.${id}`)}
              </Link>
            </li>
          ))}
        </ul>
      </nav>
      <div className={styles.content}>
        <div className={styles.column}>
          <h2 className={styles.heading}>{t(`part.${chosen.id}`)}</h2>
          <chosen.Content />
        </div>
      </div>
    </div>
  );
}

/** The network settings: the status of the profile's network, and a link to the operator's screens. */
function NetworkSettings() {
  const t = useTexts('settings');
  const { networks } = useApp();
  const profile = useProfile();
  return (
    <>
      <JoinedNetwork isOwn={networks.some(({ id, groups }) => id === profile?.networkId && groups.length > 0)} />
      <MovedNetwork />
      {profile?.delegate && <WebhookSection />}
      <Row>
        <LinkButton to={operatorPath}>{t('network.operate')}</LinkButton>
      </Row>
    </>
  );
}
