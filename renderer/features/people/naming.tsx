/**
 * The inline form in which the user gives a member a private name, which stays on this computer.
 * If the member has no private name yet, the form suggests the name from that member's invitation.
 */
import { Check, X } from 'lucide-react';
import { useState } from 'react';
import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ErrorPanel, IconButton, TextField, usePerson } from '../../ui/index.ts';
import styles from './people.module.css';

interface NamingProps {
  readonly address: string;
  readonly side: RoleName | undefined;
  readonly onDone: () => void;
}

export function Naming({ address, side, onDone }: NamingProps) {
  const t = useTexts('people');
  const { label: who, hasPrivateName, mine } = usePerson()(address, side);
  const [typed, setTyped] = useState(hasPrivateName ? who : '');
  const naming = useAction('person.name');
  const submit = () => naming.start({ address, name: typed.trim() }, () => onDone());
  return (
    <form
      className={styles.naming}
      onSubmit={(event) => {
        event.preventDefault();
        submit();
      }}
      onKeyDown={(event) => {
        if (event.key === 'Escape') onDone();
      }}
    >
      <TextField
        label={t(mine ? 'own.nameOf' : 'nameOf', { who })}
        hideLabel
        value={typed}
        onChange={setTyped}
        maxLength={80}
        autoFocus
        placeholder={t('nameExample')}
      />
      <IconButton label={t('save')} icon={<Check />} isDisabled={naming.running} onPress={submit} />
      <IconButton label={t('cancel')} icon={<X />} onPress={onDone} />
      <ErrorPanel error={naming.error} compact />
    </form>
  );
}
