/** The buttons that prefill the request form from an example file, a published request or the catalogue. */
import { BookOpen, Copy, FileUp } from 'lucide-react';
import { useState } from 'react';
import type { FileView } from '../../../electron/views.ts';
import { useAction, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Button,
  DataTable,
  Dialog,
  ErrorPanel,
  LinkButton,
  Notice,
  Price,
  Query,
  Row,
  SearchField,
  Stack,
  TaskProgress,
  Text,
  TitleCell,
  usePage,
} from '../../ui/index.ts';
import { useRequestText } from '../open-requests/request-text.tsx';
import { decimalMarkOf } from './decimal-input.ts';
import { type Start, startFromFile, startFromRequest, withExample } from './draft-sources.ts';
import styles from './request-builder.module.css';
import { readDraft } from './request-draft.ts';
import { useRequestTitle } from './request-text.ts';

export function StartFrom({
  start,
  onStart,
}: {
  readonly start: Start | null;
  readonly onStart: (start: Start, example?: FileView) => void;
}) {
  const t = useTexts('my-requests');
  const mark = decimalMarkOf(useLanguage());
  const [isChoosing, setChoosing] = useState(false);
  const choosing = useAction('file.choose');
  const inspecting = useTask('file.inspect');
  const advising = useAction('file.advise');
  const readExample = async () => {
    const [file] = await choosing.run({ kind: 'data' });
    if (file === undefined) return;
    const plain = startFromFile(await inspecting.run({ file: file.token }), mark);
    const words = readDraft(plain.draft, mark).sketch;
    // A file that is too large for thresholds still gives its columns.
    const example = await advising.run({ file: file.token, words }).catch(() => null); // ErrorPanel below shows the error
    onStart(example === null ? plain : { ...plain, draft: withExample(plain.draft, example, mark) }, file);
  };
  const fromFile = () => {
    readExample().catch(() => undefined); // ErrorPanel or TaskProgress below shows the error
  };
  return (
    <Stack gap={3}>
      <Row wrap>
        <Text tone="quiet">{t('start.title')}</Text>
        <Button icon={<FileUp />} busy={inspecting.running || advising.running} onPress={fromFile}>
          {t('start.file')}
        </Button>
        <Button icon={<Copy />} onPress={() => setChoosing(true)}>
          {t('start.request')}
        </Button>
        <LinkButton to="/catalogue" icon={<BookOpen />}>
          {t('start.catalogue')}
        </LinkButton>
      </Row>
      <ErrorPanel error={choosing.error ?? advising.error} compact />
      <TaskProgress task={inspecting} />
      {start !== null && (
        <Notice kind={start.isWhole ? 'info' : 'warning'}>
          {t(`started.${start.source}`)} {!start.isWhole && t('started.partly')}
        </Notice>
      )}
      <Dialog isOpen={isChoosing} onClose={() => setChoosing(false)} title={t('start.choose')} size="large">
        <PublishedRequests
          onStart={(chosen) => {
            onStart(chosen);
            setChoosing(false);
          }}
        />
      </Dialog>
    </Stack>
  );
}

function PublishedRequests({ onStart }: { readonly onStart: (start: Start) => void }) {
  const t = useTexts('my-requests');
  const mark = decimalMarkOf(useLanguage());
  const sentence = useRequestText();
  const titleOf = useRequestTitle();
  const [query, setQuery] = useState('');
  const { result, pager } = usePage('market.requests', { search: query });
  return (
    <Stack gap={3}>
      <SearchField label={t('start.search')} value={query} onChange={setQuery} autoFocus />
      <div className={styles.choices}>
        <Query result={result}>
          {({ items }) => (
            <DataTable
              label={t('start.choose')}
              rows={items}
              pager={pager}
              rowKey={({ requestId }) => requestId}
              onOpen={({ words, price }) => onStart(startFromRequest(words, { price }, mark))}
              empty={<Text tone="quiet">{t(query === '' ? 'start.none' : 'noMatchTitle')}</Text>}
              columns={[
                { header: t('request'), cell: ({ words }) => <TitleCell title={titleOf(words)}>{sentence(words)}</TitleCell> },
                { header: t('price'), width: '7rem', align: 'end', cell: ({ price }) => <Price wei={price} at="now" stacked /> },
              ]}
            />
          )}
        </Query>
      </div>
    </Stack>
  );
}
