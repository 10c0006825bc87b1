/** Shows what verified evidence says about a trade: the facts, the checks that passed, and what is not proved. */
import type { ReactNode } from 'react';
import { nameForPeople } from '../../../core/dataset/table/exported.ts';
import type { EvidenceView } from '../../../core/program/operations/evidence.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Copyable, KeyValueList, Notice, Price, Row, Section, Stack, Text, Time } from '../../ui/index.ts';
import { ConditionRows } from '../open-requests/conditions.tsx';
import { SentenceList } from './sentence-list.tsx';

/**
 * Shows the result of verifying a trade's evidence file: the outcome, the parties, the conditions, what was checked and what is not proved.
 */
export function VerifiedTrade({ view, children }: { readonly view: EvidenceView; readonly children: ReactNode }) {
  const t = useTexts('evidence');
  const localize = useLocalizedText();
  const { price, rows, terms, licence, columns } = view;
  const failedTests = view.tests.filter(({ holds }) => holds === false).map(({ test }) => test);
  const isSuccess = view.outcome === 'paid' && failedTests.length === 0 && view.falseColumns.length === 0;
  const copyable = (key: string, text: string) => ({ label: t(key), value: <Copyable text={text} label={t(key)} /> });
  const facts = [
    { label: t('network'), value: view.network, help: t('network.code', { code: view.networkCode }) },
    copyable('offer', view.offerId),
    copyable('owner', view.owner),
    copyable('buyer', view.buyer),
    { label: t('price'), value: <Price wei={price} /> },
    terms === null || licence !== null ? { label: t('terms'), value: licence ?? t('terms.none') } : copyable('terms.hash', terms),
    { label: t('data'), value: rows === null ? t('data.none') : t('data.rows', { count: rows }) },
  ];
  const steps = view.steps.map(({ step, transaction, block, time }) => ({
    label: t(`step.${step}`),
    value: (
      <Row wrap gap={4}>
        {time !== null && <Time seconds={time} />}
        {block !== null && <span>{t('block', { block })}</span>}
        <Copyable text={transaction} label={t(`step.${step}`)} />
      </Row>
    ),
  }));
  const ownersColumn = (index: number) =>
    columns[index] && <Text tone="quiet">{t('column', { name: nameForPeople(columns[index]) })}</Text>;
  return (
    <Stack gap={4}>
      {/* A refund, a failed test or a false column has valid evidence too, but it must not look like a success. */}
      <Notice kind={isSuccess ? 'success' : 'warning'} title={t(`verdict.${view.verdict}`)}>
        {localize(view.summary)}
      </Notice>
      {failedTests.length > 0 && (
        <Notice kind="warning" title={t('failedTests')}>
          <SentenceList sentences={failedTests} />
        </Notice>
      )}
      <KeyValueList items={facts} />
      {children}
      <Section title={t('conditions')}>
        <ConditionRows words={view.conditions} belowName={ownersColumn} />
      </Section>
      <Section title={t('notProved')}>
        <SentenceList sentences={view.notProved} />
      </Section>
      <Section title={t('checks')}>
        <SentenceList sentences={view.checks} />
      </Section>
      <Section title={t('steps')}>
        <KeyValueList items={steps} />
      </Section>
    </Stack>
  );
}
