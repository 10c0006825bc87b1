/** A collapsible section that opens when the user clicks its title. */
import { ChevronRight } from 'lucide-react';
import { type ReactNode, useRef, useState } from 'react';
import { type ContainerProps, stacked } from '../../ui/index.ts';
import styles from './disclosure.module.css';

interface DisclosureProps extends ContainerProps {
  readonly title: string;
  readonly children: ReactNode;
  readonly isOpen?: boolean;
}

/** A change of `isOpen` opens or closes the section. As an exception, the section stays open while the keyboard focus is inside it. */
export function Disclosure({ title, children, isOpen = false, gap }: DisclosureProps) {
  const element = useRef<HTMLDetailsElement>(null);
  const [isShown, setShown] = useState(isOpen);
  const [wasOpen, setWasOpen] = useState(isOpen);
  if (isOpen !== wasOpen) {
    setWasOpen(isOpen);
    if (isOpen || !element.current?.matches(':focus-within')) setShown(isOpen);
  }
  return (
    <details ref={element} open={isShown} onToggle={({ currentTarget }) => setShown(currentTarget.open)}>
      <summary className={styles.title}>
        <ChevronRight aria-hidden />
        {title}
      </summary>
      <div className={styles.content}>{stacked(children, gap)}</div>
    </details>
  );
}
