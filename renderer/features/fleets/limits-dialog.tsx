/** The dialog that changes the limits for alarms. A machine's limits default to its fleet's, and a fleet's to its template's ranges. */

import { readNumber } from '../../../core/dataset/typed/numbers.ts';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { LimitView } from '../../../core/features/alarms/operations/alarms.ts';
import type { FleetMachineView, FleetView } from '../../../core/features/fleets/operations/fleets.ts';
import { call } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { ButtonRow, Stack, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { Fields, useProblem } from '../listings/fields.tsx';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import { readBounds, readChanges, type TypedBounds, typeBounds } from './limits-draft.ts';

interface LimitsProps {
  readonly fleet: FleetView;
  /** Without a machine, the dialog changes the limits of the whole fleet. */
  readonly machine?: FleetMachineView;
  readonly onClose: () => void;
}

export function LimitsDialog({ fleet, machine, onClose }: LimitsProps) {
  const t = useTexts('fleet-machines');
  const language = useLanguage();
  const [edits, setEdits] = useField<ReadonlyMap<string, TypedBounds | null>>('limits.edits', new Map());
  const edit = (column: string, typed: TypedBounds | null) => setEdits(new Map(edits).set(column, typed));
  const scope = machine === undefined ? 'fleet' : 'machine';
  const defaultOf = (column: string) => {
    const range = fleet.template.promise.between.find(({ title }) => title === column);
    const ofTemplate = range ? { low: Number(range.low), high: Number(range.high) } : { low: null, high: null };
    return (machine && fleet.limits.find((limit) => limit.column === column)) ?? ofTemplate;
  };
  const changes = readChanges(edits, language);
  const save = changes?.length ? () => call('fleet.limits', { name: fleet.name, machine: machine?.name, changes }) : null;
  return (
    <DecisionDialog
      title={t('limits.title', { name: machine?.displayName ?? fleet.name })}
      confirmLabel={t('save')}
      onConfirm={save}
      onClose={onClose}
    >
      <Text tone="quiet">{t(`limits.${scope}.text`)}</Text>
      {(machine ?? fleet).limits.map((limit) => {
        const { column, origin } = limit;
        const edited = edits.get(column);
        const isOwn = edited === undefined ? origin === scope : edited !== null;
        const typed = edited ?? typeBounds(isOwn ? limit : defaultOf(column), language);
        return (
          <Stack key={column} gap={2}>
            <BoundFields limit={limit} typed={typed} onChange={(changed) => edit(column, changed)} />
            {isOwn && (
              <ButtonRow size="small" onPress={() => edit(column, null)}>
                {t(`limits.${scope}.reset`, { column })}
              </ButtonRow>
            )}
          </Stack>
        );
      })}
    </DecisionDialog>
  );
}

interface BoundProps {
  readonly limit: LimitView;
  readonly typed: TypedBounds;
  readonly onChange: (typed: TypedBounds) => void;
}

function BoundFields({ limit: { column, unit }, typed, onChange }: BoundProps) {
  const t = useTexts('fleet-machines');
  const language = useLanguage();
  const problemOf = useProblem();
  const isUnordered = readBounds(typed, language) === 'unordered';
  return (
    <Fields narrow>
      {(['low', 'high'] as const).map((side) => (
        <TextField
          key={side}
          label={t(`limits.${side}`, { column })}
          value={typed[side]}
          placeholder={t('limits.none')}
          suffix={unitForPeople(unit)}
          maxLength={50}
          problem={
            isUnordered && side === 'high' ? t('limits.unordered') : problemOf(readNumber(typed[side], decimalMarkOf(language)), 'number')
          }
          onChange={(text) => onChange({ ...typed, [side]: text })}
        />
      ))}
    </Fields>
  );
}
