/** Text buttons, icon buttons, and links styled as buttons. */
import { LoaderCircle } from 'lucide-react';
import type { MouseEvent, ReactNode } from 'react';
import { Button as AriaButton } from 'react-aria-components';
import { Link } from 'wouter';
import styles from './button.module.css';
import { classNames } from './class-names.ts';
import { useSinglePress } from './repeated-input.ts';
import { Tooltip } from './tooltip.tsx';

export type ButtonKind = 'primary' | 'secondary' | 'quiet' | 'danger';

export interface ButtonProps {
  readonly children: ReactNode;
  readonly kind?: ButtonKind;
  readonly size?: 'normal' | 'small';
  readonly icon?: ReactNode;
  /** Shows a spinner and ignores further presses. Give it to every button that starts an action, which then also rests after a press. */
  readonly busy?: boolean;
  /** Lets every click of a quick series count. Use it only for a step that sends nothing, such as adding a row to a form. */
  readonly repeats?: boolean;
  readonly isDisabled?: boolean;
  readonly autoFocus?: boolean;
  readonly type?: 'button' | 'submit';
  readonly label?: string;
  readonly onPress?: () => void;
}

export function Button({
  children,
  kind = 'secondary',
  size = 'normal',
  icon,
  busy,
  repeats = false,
  isDisabled = false,
  autoFocus = false,
  type = 'button',
  label,
  onPress,
}: ButtonProps) {
  const { isResting, accept } = useSinglePress(busy !== undefined);
  // The browser submits a form after the click, which Enter in a field also causes.
  const guardSubmit = (event: MouseEvent) => {
    if (!accept()) event.preventDefault();
  };
  return (
    <AriaButton
      className={classNames(styles.button, styles[kind], size === 'small' && styles.small)}
      isDisabled={isDisabled}
      isPending={busy === true}
      {...(isResting ? { 'aria-disabled': true } : {})}
      autoFocus={autoFocus}
      type={type}
      {...(label === undefined ? {} : { 'aria-label': label })}
      {...(type === 'submit' ? { onClickCapture: guardSubmit } : {})}
      {...(onPress === undefined ? {} : { onPress: () => (repeats || accept()) && onPress() })}
    >
      {busy ? <LoaderCircle className={styles.turning} /> : icon}
      <span className={styles.words}>{children}</span>
    </AriaButton>
  );
}

export interface IconButtonProps {
  /** The accessible name, also shown as the tooltip. */
  readonly label: string;
  readonly icon: ReactNode;
  readonly isDisabled?: boolean;
  readonly size?: 'normal' | 'small';
  readonly pressed?: boolean;
  readonly onPress?: () => void;
}

export function IconButton({ label, icon, isDisabled = false, size = 'normal', pressed, onPress }: IconButtonProps) {
  return (
    <Tooltip text={label}>
      <AriaButton
        aria-label={label}
        className={classNames(styles.iconButton, size === 'small' && styles.small)}
        isDisabled={isDisabled}
        {...(pressed === undefined ? {} : { 'aria-pressed': pressed })}
        {...(onPress === undefined ? {} : { onPress: () => onPress() })}
      >
        {icon}
      </AriaButton>
    </Tooltip>
  );
}

export interface LinkButtonProps {
  readonly to: string;
  readonly children: ReactNode;
  readonly kind?: ButtonKind;
  readonly size?: 'normal' | 'small';
  readonly icon?: ReactNode;
  readonly iconAfter?: ReactNode;
}

/** A link to another screen, styled as a button. */
export function LinkButton({ to, children, kind = 'secondary', size = 'normal', icon, iconAfter }: LinkButtonProps) {
  return (
    <Link to={to} className={classNames(styles.button, styles[kind], styles.link, size === 'small' && styles.small)}>
      {icon}
      <span className={styles.words}>{children}</span>
      {iconAfter}
    </Link>
  );
}
