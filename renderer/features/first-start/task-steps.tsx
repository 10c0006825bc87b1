/** Shows the finished, running and upcoming steps of a setup task. */
import { useEffect, useState } from 'react';
import type { ChannelName } from '../../../electron/ipc-contract.ts';
import { type Task, useRunning } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { stepsInOrder } from '../../model/steps-in-order.ts';
import { Button, Card, Notice, ProgressBar, ProgressList, Row, useStepText } from '../../ui/index.ts';

export interface TaskStepsProps<Name extends ChannelName> {
  readonly task: Task<Name>;
  readonly title: string;
  /** The steps that are known in advance, in order. */
  readonly expected: readonly string[];
}

export function TaskSteps<Name extends ChannelName>({ task, title, expected }: TaskStepsProps<Name>) {
  const t = useTexts('first-start');
  const stepText = useStepText();
  const localize = useLocalizedText();
  const [seen, setSeen] = useState<readonly string[]>([]);
  const running = useRunning(task);
  const step = running.progress?.step;
  useEffect(() => {
    if (step !== undefined) setSeen((before) => (before.includes(step) ? before : [...before, step]));
  }, [step]);
  const all = stepsInOrder(expected, seen);
  const at = step === undefined ? -1 : all.indexOf(step);
  const detail = running.progress?.detail === undefined ? undefined : localize(running.progress.detail);
  const isFounding = step === 'network-founders';
  return (
    <Card gap={5}>
      <ProgressBar label={title} value={running.progress?.fraction ?? null} detail={isFounding ? undefined : detail} />
      {isFounding && <Notice>{detail}</Notice>}
      <ProgressList
        label={title}
        steps={all.map((name, index) => ({
          id: name,
          label: stepText(name),
          state: index < at ? 'done' : index === at ? 'running' : 'waiting',
        }))}
      />
      {running.task?.cancellable === true && (
        <Row justify="end">
          <Button onPress={running.cancel}>{t('cancel')}</Button>
        </Row>
      )}
    </Card>
  );
}

/** Steps of making a network and starting its services. */
export const networkSteps = [
  'network-keys',
  'network-circuits',
  'network-chain',
  'network-contracts',
  'network-file',
  'start-validator',
  'start-pkg',
  'start-proxy',
] as const;
/** Steps of setting up a profile. */
export const profileSteps = ['join', 'phrase', 'apply'] as const;
/** Steps of restoring a profile from its recovery phrase. */
export const restoreSteps = ['join', 'phrase', 'rebuild-pseudonyms', 'rebuild-datasets', 'rebuild-offers', 'rebuild-purchases'] as const;
/** Steps of setting up a profile on a network that this computer hosts. The app approves the membership automatically. */
export const ownProfileSteps = [...profileSteps, 'approve', 'enrol', 'fund'] as const;
