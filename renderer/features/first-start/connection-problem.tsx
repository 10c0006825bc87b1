/**
 * Shows why this computer could not connect to the network that the user wants to join, and what to do.
 * Where it helps, it adds a text that the user can copy and send to the IT department.
 */
import { Check, Copy } from 'lucide-react';
import type { ConnectionProblemView } from '../../../core/platform/operations/connection.ts';
import { useAction } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { ButtonRow, ErrorPanel, Notice, Text } from '../../ui/index.ts';

export function ConnectionProblem({ problem: { cause, why, remedy, forIt } }: { readonly problem: ConnectionProblemView }) {
  const t = useTexts('first-start');
  const localize = useLocalizedText();
  const copy = useAction('app.copy');
  const isCopied = copy.value !== undefined;
  return (
    <div role="alert">
      <Notice kind="warning" title={t(`test.${cause}`)} gap={2}>
        <Text>
          {localize(why)} {t('test.unsent')}
        </Text>
        <Text>{localize(remedy)}</Text>
        {forIt !== null && (
          <>
            <Text strong>{t('test.it')}</Text>
            <Text>{localize(forIt)}</Text>
            <ButtonRow size="small" icon={isCopied ? <Check /> : <Copy />} onPress={() => copy.start({ text: localize(forIt) })}>
              {t(isCopied ? 'test.copied' : 'test.copy')}
            </ButtonRow>
            <ErrorPanel error={copy.error} compact />
          </>
        )}
      </Notice>
    </div>
  );
}
