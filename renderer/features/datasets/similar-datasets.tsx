/** Says that a chosen file was imported before, or suggests to update a dataset with its name or its columns. */
import { useState } from 'react';
import { useCall } from '../../api/client.ts';
import { useOpenImport } from '../../app/open-import.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, LinkButton, Notice, Row, Select } from '../../ui/index.ts';
import { type FileGroup, fileTokens } from './import-batch.ts';

/** `onMoved` is called when the files go to the screen of Update. */
export function SimilarDatasets({ group, onMoved }: { readonly group: FileGroup; readonly onMoved: () => void }) {
  const t = useTexts('datasets');
  const openImport = useOpenImport();
  const similar = useCall('dataset.similar', fileTokens(group));
  const [chosenId, setChosenId] = useState<string>();
  const ofFiles = similar.data ?? [];
  const knownAt = ofFiles.findIndex(([best]) => best?.reason === 'file');
  const known = ofFiles[knownAt]?.[0];
  const suggested = ofFiles.find(([best]) => best !== undefined && best.reason !== 'file') ?? [];
  const chosen = suggested.find(({ datasetId }) => datasetId === chosenId) ?? suggested[0];
  const update = () => {
    openImport(group.files, chosen?.datasetId);
    onMoved();
  };
  return (
    <>
      <ErrorPanel error={similar.error} compact />
      {known !== undefined && (
        <Notice
          kind="warning"
          title={t('similar.known', { file: group.files[knownAt]?.name, name: known.name })}
          action={
            <LinkButton to={`/datasets/${known.datasetId}`} size="small">
              {t('similar.open')}
            </LinkButton>
          }
        >
          {t('similar.known-help')}
        </Notice>
      )}
      {chosen !== undefined && (
        <Notice title={t(`similar.${chosen.reason}`, { name: chosen.name })}>
          <Row justify="between" wrap>
            {t('similar.help')}
            <Row wrap>
              {suggested.length > 1 && (
                <Select
                  label={t('detail')}
                  hideLabel
                  value={chosen.datasetId}
                  onChange={setChosenId}
                  options={suggested.map(({ datasetId, name }) => ({ id: datasetId, label: name }))}
                />
              )}
              <Button onPress={update}>{t('action.update')}</Button>
            </Row>
          </Row>
        </Notice>
      )}
    </>
  );
}
