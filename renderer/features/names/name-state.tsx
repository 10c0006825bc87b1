/** The state of a requested name, for its member and for the operator. */
import type { NamingView } from '../../../core/operations/naming.ts';
import { useTexts } from '../../app/texts.ts';
import { Badge } from '../../ui/index.ts';

const tones = { pending: 'warning', refused: 'danger', confirmed: 'success' } as const;

export function NameState({ state }: Pick<NamingView, 'state'>) {
  const t = useTexts('names');
  return <Badge tone={tones[state]}>{t(`state.${state}`)}</Badge>;
}
