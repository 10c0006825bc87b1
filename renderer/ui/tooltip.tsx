/** Tooltips, shown on hover and on keyboard focus. */
import type { ReactNode } from 'react';
import { Tooltip as AriaTooltip, Focusable, TooltipTrigger } from 'react-aria-components';
import styles from './tooltip.module.css';

/** Adds a tooltip to the child element. That element must be focusable. */
export function Tooltip({ text, children }: { readonly text: ReactNode; readonly children: ReactNode }) {
  return (
    <TooltipTrigger delay={500} closeDelay={0}>
      {children}
      <AriaTooltip offset={6} className={styles.tooltip ?? ''}>
        {text}
      </AriaTooltip>
    </TooltipTrigger>
  );
}

/** Adds a tooltip to plain text. It makes the text focusable, so that keyboard users can open the tooltip. */
export function TextTooltip({ text, children }: { readonly text: ReactNode; readonly children: ReactNode }) {
  return (
    <Tooltip text={text}>
      <Focusable>
        <span role="note" className={styles.text}>
          {children}
        </span>
      </Focusable>
    </Tooltip>
  );
}
