/** Components that display amounts, times, sizes, counts and hashes. */

import { toSvg } from 'jdenticon';
import { Check, Copy } from 'lucide-react';
import { type ReactNode, useEffect, useMemo, useState } from 'react';
import { Button as AriaButton, VisuallyHidden } from 'react-aria-components';
import { isFree } from '../../core/base/coins.ts';
import { call } from '../api/client.ts';
import { useLanguage, useTexts } from '../app/texts.ts';
import { formatBytes, formatCoins, formatCount, formatDistance, formatTime, shortHex } from './format.ts';
import { TextTooltip, Tooltip } from './tooltip.tsx';
import styles from './values.module.css';
import { type PricedAt, useWorth } from './worth.tsx';

export interface AmountProps {
  readonly wei: string;
  /**
   * Also shows the value in currency, at the rate of this time.
   * A sum of past trades has no single rate, so use `Total` or `worth` for it instead.
   */
  readonly at?: PricedAt | undefined;
  readonly worth?: string | null;
  /** Puts the money on a second line, for a narrow column. */
  readonly stacked?: boolean;
}

/** An amount of coins, and what it is worth in the network's currency. */
export function Amount({ wei, at, worth = null, stacked = false }: AmountProps) {
  const t = useTexts('ui');
  const language = useLanguage();
  const worthAt = useWorth();
  const money = at === undefined ? worth : worthAt(wei, at);
  const coins = <span className={styles.number}>{t('amount', { amount: formatCoins(wei, language) })}</span>;
  if (money === null) return coins;
  return (
    <span>
      {coins} <span className={stacked ? styles.worthBelow : styles.number}>{stacked ? money : `(${money})`}</span>
    </span>
  );
}

export function Price(props: AmountProps) {
  const t = useTexts('listings');
  return isFree(props.wei) ? t('price.free') : <Amount {...props} />;
}

/** Returns the current time in Unix milliseconds, updated every `stepMs`. */
export function useNow(stepMs = 10_000): number {
  const [now, setNow] = useState(() => Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), stepMs);
    return () => clearInterval(timer);
  }, [stepMs]);
  return now;
}

export interface TimeProps {
  readonly seconds?: number;
  readonly ms?: number;
  /** Shows "3 hours ago" instead of the date. Use it only for past times. */
  readonly relative?: boolean;
}

/** Shows a time in the local time zone. The tooltip adds the seconds and the zone. */
export function Time({ seconds, ms, relative = false }: TimeProps) {
  const language = useLanguage();
  const now = useNow(30_000);
  const at = ms ?? (seconds ?? 0) * 1000;
  return (
    <TextTooltip text={formatTime(at, language, true)}>
      <time dateTime={new Date(at).toISOString()} className={styles.number}>
        {/* `now` can be 30 seconds old. Without `Math.min`, an event after `now` would appear to be in the future. */}
        {relative ? formatDistance(Math.min(at, now), now, language) : formatTime(at, language)}
      </time>
    </TextTooltip>
  );
}

/** Shows the time left until a deadline. The text is highlighted in the last hour before the deadline, and after the deadline. */
export function Due({ seconds }: { readonly seconds: number }) {
  const language = useLanguage();
  const t = useTexts('ui');
  const now = useNow();
  const left = seconds * 1000 - now;
  return (
    <TextTooltip text={formatTime(seconds * 1000, language, true)}>
      <time
        dateTime={new Date(seconds * 1000).toISOString()}
        className={left < 0 ? styles.over : left < 3600_000 ? styles.near : styles.number}
      >
        {left < 0
          ? t('due.over', { distance: formatDistance(seconds * 1000, now, language) })
          : formatDistance(seconds * 1000, now, language)}
      </time>
    </TextTooltip>
  );
}

export function Bytes({ value }: { readonly value: number }) {
  return <span className={styles.number}>{formatBytes(value, useLanguage())}</span>;
}

export function Count({ value }: { readonly value: number }) {
  return <span className={styles.number}>{formatCount(value, useLanguage())}</span>;
}

export interface CopyableProps {
  /** Always shows the copy icon, and not only on hover. Use this for content that looks like plain text. */
  readonly showsIcon?: boolean;
  readonly text: string;
  /** Tells screen readers what the button copies, such as "Address". */
  readonly label?: string;
  /** If false, the full text is shown. */
  readonly short?: boolean;
  /** Content to show instead of the text. */
  readonly children?: ReactNode;
}

/** Shows a shortened hash or id. A click copies the full text. */
export function Copyable({ text, label, short = true, showsIcon, children }: CopyableProps) {
  const t = useTexts('ui');
  const [copied, setCopied] = useState(false);
  useEffect(() => {
    if (!copied) return;
    const timer = setTimeout(() => setCopied(false), 1500);
    return () => clearTimeout(timer);
  }, [copied]);
  const copy = async () => {
    await call('app.copy', { text });
    setCopied(true);
  };
  return (
    <Tooltip text={<span className={styles.mono}>{text}</span>}>
      <AriaButton className={styles.copyable ?? ''} onPress={() => void copy()}>
        {children ?? <span className={styles.mono}>{short ? shortHex(text) : text}</span>}
        <VisuallyHidden>{t('copy', { what: label ?? t('copy.text') })}</VisuallyHidden>
        {copied ? <Check className={styles.copied} /> : <Copy className={styles.copyIcon} data-shown={showsIcon} />}
      </AriaButton>
    </Tooltip>
  );
}

/** Draws an icon derived from `value`. The same value always gives the same icon. */
export function Identicon({ value, size = 20 }: { readonly value: string; readonly size?: 20 | 32 | 48 }) {
  const svg = useMemo(
    () =>
      toSvg(value, size, {
        padding: 0.08,
        lightness: { color: [0.42, 0.66], grayscale: [0.42, 0.6] },
        saturation: { color: 0.42, grayscale: 0 },
      }),
    [value, size],
  );
  // biome-ignore lint/security/noDangerouslySetInnerHtml: the SVG is generated from a hash and contains no user text.
  return <span aria-hidden="true" className={styles.identicon} dangerouslySetInnerHTML={{ __html: svg }} />;
}
