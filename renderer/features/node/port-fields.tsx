/** The fields for the two ports of a node. An empty field stands for any free port. */
import { useTexts } from '../../app/texts.ts';
import { TextField } from '../../ui/index.ts';
import styles from '../first-start/first-start.module.css';

type TypedPorts = Readonly<Record<'port' | 'validatorPort', string>>;

export const freePorts: TypedPorts = { port: '', validatorPort: '' };

export const isPort = (text: string) => /^\d*$/.test(text) && Number(text) <= 65_535;

/** Returns null if a field is invalid. */
export function portsIn({ port, validatorPort }: TypedPorts) {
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
