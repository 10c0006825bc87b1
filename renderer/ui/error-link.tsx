/** The button that opens an error's entry in the help. */
import { CircleHelp } from 'lucide-react';
import { createContext, useContext } from 'react';
import type { ErrorCode } from '../../core/base/error-codes/index.ts';
import { useTexts } from '../app/texts.ts';
import { IconButton } from './button.tsx';

/** Opens the entry of a code. It is null where the help is not available. */
export const ExplainError = createContext<((code: ErrorCode) => void) | null>(null);

export function ErrorLink({ code }: { readonly code: ErrorCode }) {
  const t = useTexts('ui');
  const explain = useContext(ExplainError);
  if (explain === null) return null;
  return <IconButton label={t('error.explain')} icon={<CircleHelp />} size="small" onPress={() => explain(code)} />;
}
