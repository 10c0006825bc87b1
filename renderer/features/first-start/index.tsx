/**
 * The setup screen. It appears at the first start of the app, and when the user adds a profile. The user can try the sample data,
 * begin without a network, follow an invitation, share data with a partner, collect data from customers or restore a profile.
 * An operator can host a network, or run a validator or an authority.
 * The user chooses how to protect the key that encrypts the app's data, before any step stores the user's own data.
 * A user who joins a network makes this choice in the profile form. The sample needs no choice if the system has a keychain.
 */

import { ArrowLeft } from 'lucide-react';
import { useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import { useAction, useCall, useIsActing } from '../../api/client.ts';
import { useInvitation, usePendingLinks } from '../../app/links.tsx';
import { Mark } from '../../app/mark.tsx';
import { useNextScreen } from '../../app/next-screen.ts';
import { useApp } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, formatTime, Notice } from '../../ui/index.ts';
import { NewValidator } from '../validators/new-validator.tsx';
import { CollectData } from './collect-data.tsx';
import styles from './first-start.module.css';
import { JoinNetwork, useOpenedInvitation } from './join-network.tsx';
import { KeepKeys, useIsKeyChoiceDue } from './keep-keys.tsx';
import { OwnFiles } from './own-files.tsx';
import { IsMaker } from './profile-form.tsx';
import { RestoreProfile } from './restore-profile.tsx';
import { RunAuthority } from './run-authority.tsx';
import { RunNetwork } from './run-network.tsx';
import { TrySample } from './try-sample.tsx';
import { JoiningWays, SharingWays, type Way, WelcomeWays } from './ways.tsx';

interface FirstStartProps {
  /** The way that is open from the start. */
  readonly first?: Way;
  /** Gets true when the user picks a setup option, and false when the user goes back or finishes. */
  readonly onWay?: (isTaken: boolean) => void;
}

export default function FirstStart({ first, onWay }: FirstStartProps) {
  const t = useTexts('first-start');
  const app = useApp();
  const [, navigate] = useLocation();
  const openNext = useNextScreen();
  const invitation = useInvitation();
  const [way, setWay] = useState<Way | null>(first ?? null);
  const [isMaker, setMaker] = useState(false);
  const { links } = usePendingLinks();
  const opened = useOpenedInvitation();
  const openedId = opened?.id;
  const isKeyChoiceDue = useIsKeyChoiceDue();

  // The Back button is disabled while an action runs. Otherwise the user could start the setup again and create a second network.
  const isActing = useIsActing();
  // biome-ignore lint/correctness/useExhaustiveDependencies: only a new invitation changes the way, and never during an action.
  useEffect(() => {
    if ((invitation !== null || openedId !== undefined) && !isActing) setWay('join');
  }, [invitation, openedId]);
  const isTaken = way !== null;
  useEffect(() => onWay?.(isTaken), [onWay, isTaken]);
  const begin = (chosen: Way | null) => {
    setMaker(chosen === 'collect');
    setWay(chosen);
  };
  const back = () => (way === first ? navigate('/') : begin(first ?? null));
  const finishAt = (to = '/') => {
    // `onWay` is passed only at the very first start. The user cannot have opened another screen then, so navigate unconditionally.
    if (onWay === undefined) openNext(to);
    else navigate(to);
    onWay?.(false);
  };
  const finish = () => finishAt();
  const leadOf = (taken: Way) => {
    if (taken !== 'join' || opened === undefined) return t(`way.${taken}.lead`);
    if ('template' in opened) return t('join.invited.fleet', { name: opened.template.name });
    return 'title' in opened ? t('join.invited', { title: opened.title }) : t('join.invited.network', { name: opened.networkName });
  };
  const waysWithoutKeys = ['share', 'collect', 'join', ...(app.keychain.available ? ['sample'] : [])];
  const isFirst = app.profiles.length === 0 && app.networks.length === 0 && !app.hasValidators;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll the page even when it has no focusable control
    <section className={styles.page} aria-label={t(isFirst ? 'welcome' : 'another')} tabIndex={0}>
      <div className={styles.column}>
        {links.length > 0 && <Notice>{t('link.waits')}</Notice>}
        {way === null ? (
          <>
            <header className={styles.hero}>
              <Mark className={styles.mark} />
              <h1 className={styles.title}>{t(isFirst ? 'welcome' : 'another')}</h1>
              <p className={styles.lead}>{t(isFirst ? 'welcome.lead' : 'another.lead')}</p>
            </header>
            {app.setAside !== null && (
              <Notice kind="warning" title={t('set-aside')}>
                {t('set-aside.text', { file: app.setAside })}
              </Notice>
            )}
            {isFirst && <EarlierData />}
            <WelcomeWays onChoose={begin} />
            {!isFirst && (
              <div className={styles.center}>
                <Button kind="quiet" onPress={finish}>
                  {t('not-now')}
                </Button>
              </div>
            )}
          </>
        ) : (
          <>
            <div className={styles.back}>
              <Button kind="quiet" icon={<ArrowLeft />} isDisabled={isActing} onPress={back}>
                {t('back')}
              </Button>
            </div>
            <header className={styles.head}>
              <h1 className={styles.title}>{t(`way.${way}`)}</h1>
              <p className={styles.lead}>{leadOf(way)}</p>
            </header>
            {isKeyChoiceDue && !waysWithoutKeys.includes(way) ? (
              <KeepKeys />
            ) : (
              <IsMaker value={isMaker}>
                {way === 'collect' && <CollectData onChoose={setWay} onDone={finish} />}
                {way === 'sample' && <TrySample onDone={finish} />}
                {way === 'files' && <OwnFiles onDone={finishAt} />}
                {way === 'network' && <JoiningWays onChoose={setWay} />}
                {way === 'share' && <SharingWays onChoose={setWay} />}
                {way === 'run' && <RunNetwork onDone={finishAt} />}
                {way === 'authority' && <RunAuthority onDone={finishAt} />}
                {way === 'validator' && <NewValidator onDone={finishAt} />}
                {way === 'join' && <JoinNetwork onDone={finishAt} />}
                {way === 'restore' && <RestoreProfile onDone={finish} />}
              </IsMaker>
            )}
          </>
        )}
      </div>
    </section>
  );
}

/**
 * Lets the user undo "Start over" on the welcome screen. A user who cannot unlock the app can start over with an empty installation, but
 * the old data stays on disk. Each notice here offers to return to one such locked installation.
 */
function EarlierData() {
  const t = useTexts('first-start');
  const language = useLanguage();
  const earlier = useCall('lock.earlier', {});
  const goingBack = useAction('lock.goBack');
  return (
    <>
      {earlier.data?.map((atMs) => (
        <Notice
          key={atMs}
          title={t('earlier', { time: formatTime(atMs, language) })}
          action={
            <Button size="small" busy={goingBack.running} onPress={() => goingBack.start({ atMs })}>
              {t('earlier.back')}
            </Button>
          }
        >
          {t('earlier.text')}
        </Notice>
      ))}
      <ErrorPanel error={goingBack.error ?? earlier.error} />
    </>
  );
}
