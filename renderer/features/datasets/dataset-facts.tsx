/** The details of a dataset: its file, its columns and its hashes. */

import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useIsStandalone } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Bytes, Copyable, Count, formatCount, Hint, KeyValueList, PersonName, Section, Stack, TableHead, Time } from '../../ui/index.ts';
import styles from './dataset-facts.module.css';
import { DatasetTimeline } from './dataset-timeline.tsx';
import { WideTable } from './wide-table.tsx';

export function DatasetFacts({ dataset }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const isStandalone = useIsStandalone();
  const { fileName, fileBytes, rows, columns, createdAtMs, owner, recordedInBlock, overallState } = dataset;
  const unrecorded = t(overallState === 'recorded' || overallState === 'ready' ? 'fact.part-recorded' : 'fact.not-recorded');
  const networkFacts = [
    { label: t('fact.owner'), value: <PersonName address={owner} showsOwnName />, help: t('fact.owner-help') },
    {
      label: t('fact.recorded'),
      value: recordedInBlock === null ? unrecorded : t('hash.block', { block: formatCount(recordedInBlock, language) }),
    },
  ];
  return (
    <Stack gap={6}>
      <KeyValueList
        items={[
          ...(fileName === ''
            ? []
            : [
                { label: t('fact.file'), value: fileName },
                { label: t('size'), value: <Bytes value={fileBytes} /> },
              ]),
          { label: t('rows'), value: <Count value={rows} /> },
          { label: t('fact.imported'), value: <Time ms={createdAtMs} /> },
          ...(isStandalone ? [] : networkFacts),
        ]}
      />
      <Section title={t('columns.title')}>
        <WideTable>
          <table className={styles.columns}>
            <TableHead titles={[t('columns.name'), t('columns.type'), t('columns.unit')]} />
            <tbody>
              {columns.map(({ source, name, type, unit }) => (
                <tr key={source}>
                  <th scope="row">{name}</th>
                  <td>{t(`type.${type}`)}</td>
                  <td>{type === 'text' || unit === '' ? '—' : unitForPeople(unit)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </WideTable>
      </Section>
      {!isStandalone && <Hashes dataset={dataset} />}
      {!isStandalone && (
        <Section title={t('tab.timeline')}>
          <DatasetTimeline dataset={dataset} />
        </Section>
      )}
    </Stack>
  );
}

function Hashes({ dataset }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const { datasetId, fileName, fileSha256, datasetRoot, headerHash, ciphertextHash } = dataset;
  const shown = (value: string | null) => (value === null ? t('fact.not-yet') : <Copyable text={value} short />);
  return (
    <Stack gap={3}>
      <Hint>{t('hash.lead')}</Hint>
      <KeyValueList
        items={[
          { label: t('hash.id'), value: shown(datasetId), help: t('hash.id-help') },
          fileName !== '' && { label: t('hash.file'), value: shown(fileSha256), help: t('hash.file-help') },
          { label: t('hash.root'), value: shown(datasetRoot), help: t('hash.root-help') },
          { label: t('hash.header'), value: shown(headerHash), help: t('hash.header-help') },
          { label: t('hash.ciphertext'), value: shown(ciphertextHash), help: t('hash.ciphertext-help') },
        ]}
      />
    </Stack>
  );
}
