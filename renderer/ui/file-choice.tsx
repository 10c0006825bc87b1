/** A button that opens the file dialog for a single file, and shows the name of the chosen file beside it. */
import type { RequestOf } from '../../electron/ipc-contract.ts';
import type { FileView } from '../../electron/views.ts';
import { useAction } from '../api/client.ts';
import { Button } from './button.tsx';
import { Row } from './layout.tsx';
import { toastError } from './overlays.tsx';

interface FileChoiceProps extends RequestOf<'file.choose'> {
  readonly label: string;
  readonly file: FileView | undefined;
  readonly onChange: (file: FileView) => void;
}

export function FileChoice({ kind, label, file, onChange }: FileChoiceProps) {
  const choosing = useAction('file.choose');
  const choose = () => choosing.run({ kind }).then(([chosen]) => chosen && onChange(chosen), toastError);
  return (
    <Row wrap>
      {file?.name}
      <Button size="small" busy={choosing.running} onPress={() => void choose()}>
        {label}
      </Button>
    </Row>
  );
}
