/** The command palette. The user types part of a name, and Enter opens the result. */
import { CornerDownLeft, Search } from 'lucide-react';
import { type KeyboardEvent, useRef, useState } from 'react';
import { Autocomplete, Dialog, Header, Input, Menu, MenuItem, MenuSection, Modal, ModalOverlay, SearchField } from 'react-aria-components';
import { useLocation } from 'wouter';
import { keepFocus, matches } from '../ui/index.ts';
import styles from './palette.module.css';
import { type SearchEntry, useCommands, useSearchResults } from './search-entries.ts';
import { useTexts } from './texts.ts';

/** The maximum number of results per section. */
const SHOWN_MAX = 20;

export interface PaletteProps {
  readonly isOpen: boolean;
  readonly onClose: () => void;
  readonly onTasks: () => void;
}

export function Palette({ isOpen, onClose, onTasks }: PaletteProps) {
  const t = useTexts('app');
  return (
    <ModalOverlay
      className={styles.scrim ?? ''}
      isOpen={isOpen}
      onOpenChange={(open) => {
        if (!open) onClose();
      }}
      isDismissable
    >
      <Modal className={styles.modal ?? ''}>
        <Dialog aria-label={t('palette')} className={styles.dialog ?? ''}>
          <Results onClose={onClose} onTasks={onTasks} />
        </Dialog>
      </Modal>
    </ModalOverlay>
  );
}

/**
 * Returns a result's id. The menu tracks its focus by id, so the first result always gets the same id.
 * The focus then stays on top when slower lists arrive.
 */
function idOf(name: string, section: number, index: number): string {
  return section === 0 && index === 0 ? 'first' : `${name}-${index}`;
}

function Results({ onClose, onTasks }: Omit<PaletteProps, 'isOpen'>) {
  const t = useTexts('app');
  const [, navigate] = useLocation();
  const [query, setQuery] = useState('');
  const commands = useCommands(onTasks);
  const search = query.trim();
  const { sections: things, isLoading } = useSearchResults(search, SHOWN_MAX);
  const matching = Object.entries(commands).map(
    ([name, entries]) => [name, entries.filter(({ label, detail }) => matches(search, label, detail))] as const,
  );
  const sections = [...matching, ...(search === '' ? [] : Object.entries(things))]
    .filter(([, entries]) => entries.length > 0)
    .map(([name, entries], section) => ({ name, found: entries.map((entry, index) => ({ ...entry, id: idOf(name, section, index) })) }));
  const follow = (to: SearchEntry['to']) => {
    onClose();
    if (typeof to === 'string') navigate(to);
    else to();
  };
  // If the results load after the last keystroke, no result gets the focus. In that case, Enter opens the first result.
  const menu = useRef<HTMLDivElement>(null);
  const openFirst = (event: KeyboardEvent) => {
    const first = sections[0]?.found[0];
    if (event.key !== 'Enter' || event.nativeEvent.isComposing || first === undefined || menu.current?.querySelector('[data-focused]'))
      return;
    event.preventDefault();
    event.stopPropagation();
    follow(first.to);
  };
  return (
    <Autocomplete inputValue={query} onInputChange={setQuery}>
      <SearchField ref={keepFocus} aria-label={t('palette')} autoFocus className={styles.search ?? ''}>
        <Search />
        <Input onKeyDownCapture={openFirst} placeholder={t('palette.placeholder')} className={styles.input ?? ''} />
      </SearchField>
      <Menu
        ref={menu}
        aria-label={t('palette')}
        className={styles.menu ?? ''}
        renderEmptyState={() => <p className={styles.none}>{t(isLoading ? 'palette.loading' : 'palette.none')}</p>}
      >
        {sections.map(({ name, found }) => (
          <MenuSection key={name} id={name}>
            <Header className={styles.header ?? ''}>{t(`palette.${name}`)}</Header>
            {found.slice(0, SHOWN_MAX).map(({ id, label, detail, icon: Icon, to }) => (
              <MenuItem key={id} id={id} textValue={label} className={styles.item ?? ''} onAction={() => follow(to)}>
                <Icon />
                <span className={styles.label}>{label}</span>
                <span className={styles.detail}>{detail}</span>
                <CornerDownLeft className={styles.enter} />
              </MenuItem>
            ))}
          </MenuSection>
        ))}
      </Menu>
    </Autocomplete>
  );
}
