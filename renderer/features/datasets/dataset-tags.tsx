/** Shows the tags of a dataset, and lets the owner change the tags of one dataset or of several. */

import { useMutation } from '@tanstack/react-query';
import { Tags } from 'lucide-react';
import { useState } from 'react';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Badge, Checkbox, Dialog, DialogButton, DialogButtons, ErrorPanel, Form, Row, TextField } from '../../ui/index.ts';

export function TagBadges({ tags }: Pick<DatasetView, 'tags'>) {
  return tags.map((tag) => <Badge key={tag}>{tag}</Badge>);
}

/** The tags on a dataset's page, with the button that changes them. */
export function DatasetTags({ dataset }: { readonly dataset: DatasetView }) {
  const t = useTexts('library');
  return (
    <>
      <TagBadges tags={dataset.tags} />
      <DialogButton label={t('tags')} kind="quiet" size="small" icon={<Tags />}>
        {(close) => <TagDialog datasets={[dataset]} onClose={close} />}
      </DialogButton>
    </>
  );
}

interface TagDialogProps {
  readonly datasets: readonly DatasetView[];
  readonly onClose: () => void;
  readonly onSaved?: () => void;
}

export function TagDialog({ datasets, onClose, onSaved }: TagDialogProps) {
  const tagging = useAction('dataset.tag');
  const datasetIds = datasets.map(({ datasetId }) => datasetId);
  const save = (change: TagChange) => tagging.run({ datasetIds, ...change }).then(onSaved);
  return <TagChoice datasets={datasets} inUse="dataset.tags" onSave={save} onClose={onClose} />;
}

type TagChange = Record<'add' | 'remove', string[]>;

interface TagChoiceProps {
  readonly datasets: readonly Pick<DatasetView, 'name' | 'tags'>[];
  readonly inUse: 'dataset.tags' | 'received.tags';
  readonly onSave: (change: TagChange) => Promise<unknown>;
  readonly onClose: () => void;
}

/** Has a checkbox for each tag in use. A tag that only some of the datasets have stays as it is, unless the user presses it. */
export function TagChoice({ datasets, inUse, onSave, onClose }: TagChoiceProps) {
  const t = useTexts('library');
  const known = useCall(inUse, {});
  const tagging = useMutation({ mutationFn: onSave, onSuccess: onClose });
  const [typed, setTyped] = useState('');
  const [ticks, setTicks] = useState<ReadonlyMap<string, boolean>>(new Map());
  const countOf = (tag: string) => datasets.filter(({ tags }) => tags.includes(tag)).length;
  const ticked = (isTicked: boolean) => [...ticks.keys()].filter((tag) => ticks.get(tag) === isTicked);
  const submit = () => {
    const add = [...ticked(true), ...typed.split(',').filter((tag) => tag.trim() !== '')];
    tagging.mutate({ add, remove: ticked(false) });
  };
  return (
    <Dialog
      isOpen
      isDismissable={typed === '' && ticks.size === 0}
      onClose={onClose}
      title={t('tags.title', { count: datasets.length, name: datasets[0]?.name })}
      lead={t('tags.lead')}
      size="small"
      footer={
        <DialogButtons onCancel={onClose} busy={tagging.isPending} onPress={submit}>
          {t('tags.save')}
        </DialogButtons>
      }
      gap={4}
    >
      <Form onSubmit={submit}>
        <TextField label={t('tags.new')} help={t('tags.new-help')} value={typed} onChange={setTyped} autoFocus />
      </Form>
      <ErrorPanel error={tagging.error ?? known.error} compact />
      <Row gap={4} wrap>
        {known.data?.map((tag) => (
          <Checkbox
            key={tag}
            isSelected={ticks.get(tag) ?? countOf(tag) === datasets.length}
            isIndeterminate={!ticks.has(tag) && countOf(tag) > 0 && countOf(tag) < datasets.length}
            onChange={(isTicked) => setTicks(new Map(ticks).set(tag, isTicked))}
          >
            {tag}
          </Checkbox>
        ))}
      </Row>
    </Dialog>
  );
}
