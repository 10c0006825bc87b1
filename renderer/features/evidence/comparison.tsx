/** Compares the table of verified evidence with that of a second file, to find data that was sold twice. */
import { useState } from 'react';
import type { ComparisonView } from '../../../core/program/operations/evidence.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { errorViewOf, useTask } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Copyable, FileChoice, KeyValueList, Notice, Row, Section, TaskProgress, Text, Time } from '../../ui/index.ts';
import { SentenceList } from './sentence-list.tsx';

export function Comparison({ first }: { readonly first: RequestOf<'evidence.verify'> }) {
  const t = useTexts('evidence');
  const [other, setOther] = useState<FileView>();
  const comparing = useTask('evidence.compare');
  const compare = (file: FileView, acceptLarge = false) => {
    setOther(file);
    comparing.reset();
    comparing.start({ ...first, otherFile: file.token, acceptLarge });
  };
  const isLarge = comparing.error && errorViewOf(comparing.error).code === 'EVIDENCE_TABLE_LARGE';
  const result = comparing.value;
  return (
    <Section title={t('compare')} gap={3}>
      <Text tone="quiet">{t('compare.help')}</Text>
      {!comparing.running && (
        <Row wrap>
          <FileChoice kind="evidence" label={t('compare.choose')} file={other} onChange={(file) => compare(file)} />
          {isLarge && other && <Button onPress={() => compare(other, true)}>{t('verify.anyway')}</Button>}
        </Row>
      )}
      <TaskProgress task={comparing} />
      {result && (
        <Notice kind={result.columns.length > 0 ? 'warning' : 'info'}>
          <SentenceList sentences={result.findings} />
        </Notice>
      )}
      {result?.trades.map((trade) => (
        <ComparedTrade key={trade.offerId} trade={trade} />
      ))}
    </Section>
  );
}

function ComparedTrade({ trade }: { readonly trade: ComparisonView['trades'][number] }) {
  const t = useTexts('evidence');
  const localize = useLocalizedText();
  const { file, summary, owner, boughtAt, exclusiveUntil } = trade;
  const facts = [
    { label: t('file'), value: file, help: localize(summary) },
    { label: t('owner'), value: <Copyable text={owner} label={t('owner')} /> },
    ...(boughtAt === null ? [] : [{ label: t('step.purchase'), value: <Time seconds={boughtAt} /> }]),
    { label: t('exclusive'), value: exclusiveUntil === null ? t('exclusive.none') : <Time seconds={exclusiveUntil} /> },
  ];
  return <KeyValueList items={facts} />;
}
