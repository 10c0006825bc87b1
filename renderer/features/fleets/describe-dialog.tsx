/** The dialog in which a maker gives a machine a display name, a model and a serial number. */

import type { FleetMachineView } from '../../../core/features/fleets/operations/fleets.ts';
import { call } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';

interface DescribeProps {
  readonly fleet: string;
  readonly machine: FleetMachineView;
  readonly onClose: () => void;
}

export function DescribeDialog({ fleet, machine, onClose }: DescribeProps) {
  const t = useTexts('fleet-machines');
  const { name } = machine;
  const [displayName, setDisplayName] = useField('describe.displayName', machine.displayName === name ? '' : machine.displayName);
  const [model, setModel] = useField('describe.model', machine.model ?? '');
  const [serialNumber, setSerialNumber] = useField('describe.serialNumber', machine.serialNumber ?? '');
  const save = () => call('fleet.describe', { name: fleet, machine: name, displayName, model, serialNumber });
  return (
    <DecisionDialog title={t('describe')} confirmLabel={t('save')} onConfirm={save} onClose={onClose}>
      <TextField
        label={t('displayName')}
        value={displayName}
        onChange={setDisplayName}
        placeholder={name}
        help={t('displayName.help', { name })}
        maxLength={80}
        autoFocus
      />
      <TextField label={t('model')} value={model} onChange={setModel} maxLength={80} />
      <TextField label={t('serialNumber')} value={serialNumber} onChange={setSerialNumber} maxLength={80} />
    </DecisionDialog>
  );
}
