/** The name cell in the import form's table of columns. Here the user chooses whether to import a column, and can rename it. */
import { Pencil } from 'lucide-react';
import { useState } from 'react';
import { useTexts } from '../../app/texts.ts';
import { Checkbox, IconButton, TextField } from '../../ui/index.ts';
import { type ColumnChoice, type FoundColumn, finalName } from './column-choices.ts';
import styles from './column-table.module.css';

export interface NameProps {
  readonly column: FoundColumn;
  /** The name in the file, with the number of the column if another column has the same name. */
  readonly label: string;
  readonly choice: ColumnChoice;
  readonly isFixed: boolean;
  readonly problem: 'invalid' | 'taken' | null;
}

export function NameCell({
  column,
  label,
  choice,
  isFixed,
  problem,
  onChange,
}: NameProps & { readonly onChange: (choice: ColumnChoice) => void }) {
  const t = useTexts('datasets');
  const [isOpen, setOpen] = useState(false);
  const name = finalName(column, choice);
  const isRenamed = name !== column.name;
  const toggle = () => {
    if (choice.title === '') onChange({ ...choice, title: column.name });
    setOpen(!isOpen);
  };
  return (
    <th scope="row" className={styles.name}>
      <div className={styles.ticked}>
        <Checkbox
          isSelected={choice.isRecorded}
          isDisabled={isFixed}
          onChange={(isRecorded) => onChange({ ...choice, isRecorded })}
          {...(isRenamed && { help: t('columns.in-file', { name: label }) })}
        >
          {isRenamed ? name : label}
        </Checkbox>
        {choice.isRecorded && <IconButton size="small" label={t('columns.rename', { column: label })} icon={<Pencil />} onPress={toggle} />}
      </div>
      {choice.isRecorded && (isOpen || problem !== null) && (
        <form
          onSubmit={(event) => {
            event.preventDefault();
            if (problem !== null) return;
            // The text field is about to close, so move the focus to the rename button.
            event.currentTarget.parentElement?.querySelector('button')?.focus();
            setOpen(false);
          }}
        >
          <TextField
            label={t('columns.name-of', { column: label })}
            hideLabel
            autoFocus={isOpen}
            value={choice.title}
            placeholder={column.name}
            maxLength={300}
            problem={problem && t(`columns.problem.${problem}`)}
            onChange={(title) => {
              setOpen(true);
              onChange({ ...choice, title });
            }}
          />
        </form>
      )}
    </th>
  );
}
