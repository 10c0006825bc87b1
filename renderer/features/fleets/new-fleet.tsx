/**
 * The page on which a maker creates a fleet, one table that collects the readings of many similar machines.
 * The table's columns come from the column editor, a template file or an existing feed. The maker also chooses where the table is stored.
 */

import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import { draftDefaults, templateOfDraft } from '../../../core/features/feeds/rules/template-draft.ts';
import { fleetOnChain } from '../../../core/features/fleets/operations/fleets.ts';
import { useTask } from '../../api/client.ts';
import { DraftNotice, useDiscardForm, useField } from '../../app/drafts.tsx';
import { fleetRoute } from '../../app/item-routes.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { useTrader } from '../../app/trader.ts';
import { Button, ButtonRow, Card, ErrorPanel, Notice, Page, PageHeader, Row, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { RevealedError } from '../catalogue/decision-dialog.tsx';
import { feedRowsMs, PeriodField, RowIntervalField } from '../feeds/feed-settings.tsx';
import { useTemplateFile } from '../feeds/template-fields.tsx';
import { Fields } from '../listings/fields.tsx';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import { MissingRole } from '../roles/add-role.tsx';
import { deltaKinds, useDestinationChoice } from '../subscriptions/destination.tsx';
import { ColumnEditor } from './column-editor.tsx';
import { useFeedChoice } from './feed-choice.tsx';
import { draftColumn, isBlank, withBlankRow } from './typed-columns.ts';

export function NewFleet() {
  const t = useTexts('fleets');
  const canReceive = useTrader()?.roles.includes('consumer');
  return (
    <Page>
      <PageHeader title={t('new')} lead={t('new.help')} back={{ to: '/fleets', label: t('list') }} />
      {canReceive ? <FleetForm /> : <MissingRole wanted="consumer" />}
    </Page>
  );
}

function FleetForm() {
  const t = useTexts('new-fleet');
  const ofFleets = useTexts('fleets');
  const localize = useLocalizedText();
  const openNext = useNextScreen();
  const task = useTask('fleet.create');
  const discard = useDiscardForm();
  const [name, setName] = useField('fleet.name', '');
  const [isSubmitted, setSubmitted] = useState(false);
  const editor = useEditor(name, isSubmitted);
  const file = useFileChoice();
  const feed = useFeedChoice(ofFleets('new.like'), file, editor);
  const destination = useDestinationChoice({ into: null, bucket: null }, deltaKinds, true);
  const draft = feed.way === 'editor' ? editor.draft : null;
  const chosen = feed.way === 'file' ? file.template && { template: templateText(file.template) } : feed.listing && { like: feed.listing };
  const creating = useMutation({
    mutationFn: async () => {
      const shape = draft === null ? chosen : { template: templateText(templateOfDraft(draft)) };
      const fleet = await task.run({ name, ...shape, compact: false, ...destination.request });
      if (fleet === null) return;
      discard();
      openNext(fleetRoute(fleet.name));
    },
  });
  const isComplete = name.trim() !== '' && (draft ?? chosen) !== null && destination.isComplete;
  const submit = () => {
    setSubmitted(true);
    if (isComplete) creating.mutate();
    else creating.reset();
  };
  const nameProblem = isSubmitted && name.trim() === '' ? t('missing') : null;
  return (
    <>
      <DraftNotice />
      <Card gap={4}>
        <TextField
          label={ofFleets('name')}
          value={name}
          onChange={setName}
          maxLength={80}
          help={t('name.help')}
          problem={nameProblem}
          autoFocus
        />
        {feed.fields}
      </Card>
      <Card title={t('table')} gap={4}>
        <Text tone="quiet">{t('table.text')}</Text>
        {destination.fields}
      </Card>
      <Notice>{localize(fleetOnChain)}</Notice>
      {task.running && <TaskProgress task={task} />}
      {isSubmitted && !isComplete && <Notice kind="danger">{t('incomplete')}</Notice>}
      <RevealedError error={creating.error} />
      <ButtonRow justify="end" kind="primary" busy={creating.isPending} onPress={submit}>
        {destination.confirmLabel}
      </ButtonRow>
    </>
  );
}

/** Returns the editor's fields and its draft, which is null while a column's limits cannot be read. */
function useEditor(name: string, isSubmitted: boolean) {
  const t = useTexts('new-fleet');
  const mark = decimalMarkOf(useLanguage());
  const [typed, setTyped] = useField('fleet.typed', () => withBlankRow([]));
  const [periodSeconds, setPeriodSeconds] = useField<number>('fleet.periodSeconds', draftDefaults.periodSeconds);
  const [rowMs, setRowMs] = useField<number | null>('fleet.rowMs', draftDefaults.rowMs);
  const columns = typed.filter((column) => !isBlank(column)).map((column) => draftColumn(column, mark));
  const field = (
    <>
      <ColumnEditor columns={typed} onChange={setTyped} hasIntervals={rowMs !== null} isSubmitted={isSubmitted} />
      <Fields>
        <RowIntervalField value={rowMs ?? 0} rowsMs={feedRowsMs} onChange={(ms) => setRowMs(ms || null)} />
        <PeriodField value={periodSeconds} onChange={setPeriodSeconds} help={t('period.help')} />
      </Fields>
      <Text tone="quiet">{t('fixed')}</Text>
    </>
  );
  const draft = columns.every((column) => column !== null) ? { name, periodSeconds, rowMs, columns } : null;
  return { label: t('editor'), field, draft };
}

function useFileChoice() {
  const t = useTexts('fleets');
  const [template, setTemplate] = useField<Template | null>('fleet.template', null);
  const reading = useTemplateFile(setTemplate, true);
  const field = (
    <>
      <Row wrap>
        {template?.name}
        <Button size="small" busy={reading.isPending} onPress={() => reading.mutate()}>
          {t('file.choose')}
        </Button>
      </Row>
      <ErrorPanel error={reading.error} compact />
    </>
  );
  return { label: t('by.template'), field, template };
}
