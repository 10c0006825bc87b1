/**
 * A button that saves the evidence of a trade, a file with which an auditor can verify the trade offline.
 * Its dialog first says what the file reveals.
 */
import { FileCheck } from 'lucide-react';
import { useState } from 'react';
import type { TradeRef } from '../../../core/program/operations/protection.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Checkbox, Dialog, DialogButton, Notice, Query, Section, Stack, TaskProgress } from '../../ui/index.ts';
import { SentenceList } from './sentence-list.tsx';

export function SaveEvidence({ trade }: { readonly trade: TradeRef }) {
  const t = useTexts('evidence');
  return (
    <DialogButton label={t('save')} icon={<FileCheck />}>
      {(close) => <SaveDialog trade={trade} onClose={close} />}
    </DialogButton>
  );
}

function SaveDialog({ trade, onClose }: { readonly trade: TradeRef; readonly onClose: () => void }) {
  const t = useTexts('evidence');
  const [withData, setWithData] = useState(false);
  const plan = useCall('evidence.plan', trade);
  const saving = useTask('evidence.save');
  const path = saving.value?.path;
  const footer = path ? (
    <Button kind="primary" onPress={onClose}>
      {t('done')}
    </Button>
  ) : (
    <Button kind="primary" isDisabled={plan.data === undefined} busy={saving.running} onPress={() => saving.start({ ...trade, withData })}>
      {t('save.start')}
    </Button>
  );
  return (
    <Dialog isOpen onClose={onClose} title={t('save')} lead={t('save.lead')} footer={footer}>
      <Query result={plan}>
        {({ reveals, revealsWithData }) => (
          <Stack gap={4}>
            <Checkbox
              isSelected={withData}
              onChange={setWithData}
              isDisabled={revealsWithData === null || saving.running || Boolean(path)}
              help={t(revealsWithData === null ? 'withData.absent' : 'withData.help')}
            >
              {t('withData')}
            </Checkbox>
            <Section title={t('reveals')}>
              <SentenceList sentences={withData && revealsWithData !== null ? revealsWithData : reveals} />
            </Section>
            <TaskProgress task={saving} />
            {path && (
              <Notice kind="success" title={t('saved', { path })}>
                {t('saved.next')}
              </Notice>
            )}
          </Stack>
        )}
      </Query>
    </Dialog>
  );
}
