/**
 * The form fields in which an operator enters the two ports of a node: its main port, and the port for its validators.
 * An empty field means that any free port may be used.
 */
import { useTexts } from '../../app/texts.ts';
import { TextField } from '../../ui/index.ts';
import styles from '../first-start/first-start.module.css';

type TypedPorts = Readonly<Record<'port' | 'validatorPort', string>>;

export const freePorts: TypedPorts = { port: '', validatorPort: '' };

export const isPort = (text: string) => /^\d*$/.test(text) && Number(text) <= 65_535;

/** Converts the typed ports to numbers, with 0 for an empty field. Returns null if a field is invalid. */
export function parsePorts({ port, validatorPort }: TypedPorts) {
  return isPort(port) && isPort(validatorPort) ? { port: Number(port), validatorPort: Number(validatorPort) } : null;
}

interface PortProps {
  readonly value: TypedPorts;
  readonly onChange: (value: TypedPorts) => void;
  readonly help?: string;
  readonly hasValidators?: boolean;
}

export function PortFields({ value, onChange, help, hasValidators = true }: PortProps) {
  const t = useTexts('node');
  const field = (name: keyof TypedPorts) => (
    <TextField
      label={t(name)}
      help={help ?? t('port.help')}
      value={value[name]}
      onChange={(text) => onChange({ ...value, [name]: text })}
      problem={isPort(value[name]) ? null : t('port.problem')}
    />
  );
  return (
    <div className={styles.pair}>
      {field('port')}
      {hasValidators && field('validatorPort')}
    </div>
  );
}
