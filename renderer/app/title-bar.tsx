/** The title bar: profile switcher, search, network status, running tasks and lock button. */
import { ChevronsUpDown, CircleHelp, ListTodo, Lock, Plus, Search, ServerCog } from 'lucide-react';
import { Button as AriaButton } from 'react-aria-components';
import { useLocation } from 'wouter';
import { isStandalone } from '../../electron/views.ts';
import { useAction, useCall } from '../api/client.ts';
import { useHelp } from '../features/help/help.tsx';
import { useConnectionState } from '../features/network/use-connection-state.ts';
import { classNames, IconButton, Identicon, Menu, Tooltip, toastError } from '../ui/index.ts';
import { operatorPath } from './routes.tsx';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { useTexts } from './texts.ts';
import { useOperated, useSwitch, useTrader } from './trader.ts';

export interface TitleBarProps {
  readonly onPalette: () => void;
  readonly onTasks: () => void;
  readonly tasksOpen: boolean;
}

export function TitleBar({ onPalette, onTasks, tasksOpen }: TitleBarProps) {
  const t = useTexts('app');
  const { platform } = useApp();
  const profile = useTrader();
  const lock = useAction('lock.lock');
  const openHelp = useHelp();
  return (
    <header className={styles.titleBar}>
      <ProfileSwitcher />
      <AriaButton className={styles.paletteButton ?? ''} onPress={onPalette}>
        <Search />
        <span>{t('palette.open')}</span>
        <kbd className={styles.kbd}>{platform === 'darwin' ? '⌘K' : t('palette.shortcut')}</kbd>
      </AriaButton>
      <div className={styles.titleBarEnd}>
        {profile !== null && !isStandalone(profile) && <NetworkState />}
        <TasksButton pressed={tasksOpen} onPress={onTasks} />
        <IconButton label={t('palette.help')} icon={<CircleHelp />} onPress={() => openHelp()} />
        <IconButton label={t('lock')} icon={<Lock />} onPress={() => void lock.run({}).catch(toastError)} />
      </div>
    </header>
  );
}

function TasksButton({ pressed, onPress }: { readonly pressed: boolean; readonly onPress: () => void }) {
  const t = useTexts('app');
  const tasks = useCall('app.tasks', {});
  const running = tasks.data?.filter(({ state }) => state === 'running').length ?? 0;
  return (
    <span className={styles.tasksButton}>
      <IconButton
        label={running === 0 ? t('tasks.open') : t('tasks.running', { count: running })}
        icon={<ListTodo />}
        pressed={pressed}
        onPress={onPress}
      />
      {running > 0 && <span className={styles.running}>{running}</span>}
    </span>
  );
}

function ProfileSwitcher() {
  const t = useTexts('app');
  const ofStandalone = useTexts('standalone');
  const { profiles } = useApp();
  const trader = useTrader();
  const operated = useOperated();
  const [, navigate] = useLocation();
  const switching = useSwitch();
  const name = trader?.name ?? t('profiles.operator');
  const operator = {
    label: t('profiles.operator'),
    detail: operated.join(', '),
    icon: <ServerCog />,
    isDisabled: trader === null,
    onAction: () => navigate(operatorPath),
  };
  return (
    <Menu
      label={t('profiles')}
      trigger={
        <AriaButton className={styles.profile ?? ''} aria-label={t('profiles.switch', { name })} isPending={switching.running}>
          {trader === null ? <ServerCog /> : <Identicon value={trader.id} />}
          <span className={styles.profileName}>{name}</span>
          <ChevronsUpDown className={styles.faint} />
        </AriaButton>
      }
      items={[
        ...profiles.map(({ id, name: label, roles, networkName }) => ({
          id,
          label,
          detail: [...roles.map((role) => t(`role.${role}`)), networkName || ofStandalone('none')].join(' · '),
          icon: <Identicon value={id} />,
          isDisabled: id === trader?.id,
          onAction: () => switching.to(id),
        })),
        operated.length > 0 && operator,
        { label: t('profiles.add'), icon: <Plus />, onAction: () => navigate('/welcome') },
      ]}
    />
  );
}

function NetworkState() {
  const t = useTexts('app');
  const profile = useTrader();
  const [, navigate] = useLocation();
  const { standing, hasFailed } = useConnectionState();
  const unknown = hasFailed ? 'unknown' : 'asking';
  const statusText = t(`network.${standing ?? unknown}`);
  return (
    <Tooltip text={statusText}>
      <AriaButton
        className={styles.network ?? ''}
        aria-label={`${profile?.networkName ?? ''}: ${statusText}`}
        onPress={() => navigate('/settings/network')}
      >
        <span className={classNames(styles.light, standing !== null && styles[standing])} />
        {/* The button's visible text must match its accessible name, so a space separates the network's name from its status. */}
        <span className={styles.networkName}>{profile?.networkName}</span>{' '}
        {standing !== null && standing !== 'online' && <span className={styles.faint}>{t(`network.${standing}-short`)}</span>}
      </AriaButton>
    </Tooltip>
  );
}
