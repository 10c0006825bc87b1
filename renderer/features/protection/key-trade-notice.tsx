/** Says that a trade delivers the key of an invited machine, and no readings. Shows nothing for any other trade. */
import { keyTradeNote } from '../../../core/program/operations/protection.ts';
import { useLocalizedText } from '../../app/texts.ts';
import { Notice } from '../../ui/index.ts';

export function KeyTradeNotice({ trade }: { readonly trade: { readonly isKeyTrade?: true } }) {
  const localize = useLocalizedText();
  return trade.isKeyTrade ? <Notice>{localize(keyTradeNote)}</Notice> : null;
}
