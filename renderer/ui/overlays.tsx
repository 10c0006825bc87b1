/** Dialogs, menus and toasts. */
import { CircleAlert, CircleCheck, Ellipsis, Info, X } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState, useSyncExternalStore } from 'react';
import {
  Button as AriaButton,
  Dialog as AriaDialog,
  Menu as AriaMenu,
  type MenuProps as AriaMenuProps,
  Heading,
  MenuItem,
  MenuTrigger,
  Modal,
  ModalOverlay,
  Popover,
} from 'react-aria-components';
import { Link } from 'wouter';
import type { ErrorCode } from '../../core/base/error-codes/index.ts';
import type { LocalizedText } from '../../electron/language.ts';
import { errorViewOf, isOutage } from '../api/client.ts';
import { useLocalizedText, useTexts } from '../app/texts.ts';
import { Button, type ButtonProps, IconButton } from './button.tsx';
import { classNames } from './class-names.ts';
import { ErrorLink } from './error-link.tsx';
import { ErrorPanel } from './feedback.tsx';
import { type ContainerProps, type OptionalItems, present, stacked } from './layout.tsx';
import styles from './overlays.module.css';
import { isSecondClick } from './repeated-input.ts';

export interface DialogProps extends ContainerProps {
  readonly isOpen: boolean;
  readonly onClose: () => void;
  readonly title: string;
  readonly lead?: ReactNode;
  readonly size?: 'small' | 'medium' | 'large' | 'full';
  readonly footer?: ReactNode;
  readonly children?: ReactNode;
  /** If false, a click outside the dialog does not close it. */
  readonly isDismissable?: boolean;
}

export function isDialogOpen(): boolean {
  return document.querySelector('[role="dialog"]') !== null;
}

/**
 * A ref for a dialog's content. When the dialog closes, React Aria returns the focus in the next frame. If the element that had it is gone,
 * the screen takes it.
 */
export const keepFocus = () => () => {
  requestAnimationFrame(() => document.activeElement === document.body && document.querySelector('main')?.focus());
};

/** If the focused element disappears, keys go to the page's body and miss the dialog. Escape must still close the topmost dialog. */
function useEscapeWithoutFocus(isOpen: boolean, onClose: () => void) {
  const dialog = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!isOpen) return;
    const close = (event: KeyboardEvent) => {
      if (event.key !== 'Escape' || event.target !== document.body || event.defaultPrevented) return;
      if ([...document.querySelectorAll('[role="dialog"]')].at(-1) !== dialog.current) return;
      event.preventDefault();
      onClose();
    };
    document.addEventListener('keydown', close);
    return () => document.removeEventListener('keydown', close);
  }, [isOpen, onClose]);
  return dialog;
}

export function Dialog({ isOpen, onClose, title, lead, size = 'medium', footer, children, isDismissable = true, gap }: DialogProps) {
  const t = useTexts('ui');
  const dialog = useEscapeWithoutFocus(isOpen, onClose);
  return (
    <ModalOverlay
      className={styles.scrim ?? ''}
      isOpen={isOpen}
      onOpenChange={(open) => {
        if (!open) onClose();
      }}
      isDismissable={isDismissable}
      shouldCloseOnInteractOutside={() => !isSecondClick()}
    >
      <Modal className={classNames(styles.modal, styles[size])}>
        <AriaDialog ref={dialog} className={styles.dialog ?? ''}>
          <header ref={keepFocus} className={styles.header}>
            <div>
              <Heading slot="title" className={styles.title ?? ''}>
                {title}
              </Heading>
              {lead !== undefined && <p className={styles.lead}>{lead}</p>}
            </div>
            <IconButton label={t('dialog.close')} icon={<X />} onPress={onClose} />
          </header>
          {children !== undefined && <div className={styles.body}>{stacked(children, gap)}</div>}
          {footer !== undefined && <footer className={styles.footer}>{footer}</footer>}
        </AriaDialog>
      </Modal>
    </ModalOverlay>
  );
}

/** The usual footer of a dialog: Cancel, and the button that does what the dialog asks. */
export function DialogButtons({ onCancel, ...action }: ButtonProps & { readonly onCancel: () => void }) {
  const t = useTexts('ui');
  return (
    <>
      <Button onPress={onCancel}>{t('dialog.cancel')}</Button>
      <Button kind="primary" {...action} />
    </>
  );
}

export interface ConfirmDialogProps {
  readonly isOpen: boolean;
  readonly onClose: () => void;
  readonly title: string;
  readonly confirmLabel: string;
  /** If this function succeeds, the dialog closes. If the function fails, the dialog shows the error. */
  readonly onConfirm: () => unknown;
  readonly danger?: boolean;
  readonly size?: 'small' | 'medium';
  /** Set while the dialog cannot show yet what the user confirms. */
  readonly isDisabled?: boolean;
  readonly children: ReactNode;
}

/** Asks the user to confirm an action that is hard to undo. */
export function ConfirmDialog(props: ConfirmDialogProps) {
  const { isOpen, onClose, title, confirmLabel, onConfirm, danger = false, size = 'small', isDisabled = false, children } = props;
  const t = useTexts('ui');
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<Error | null>(null);
  useEffect(() => {
    if (isOpen) setError(null);
  }, [isOpen]);
  const confirm = async () => {
    setBusy(true);
    setError(null);
    try {
      await onConfirm();
      onClose();
    } catch (caught) {
      setError(caught instanceof Error ? caught : new Error(String(caught)));
    } finally {
      setBusy(false);
    }
  };
  return (
    <Dialog
      isOpen={isOpen}
      onClose={onClose}
      title={title}
      size={size}
      footer={
        <>
          <Button onPress={onClose} isDisabled={busy}>
            {t('dialog.cancel')}
          </Button>
          <Button kind={danger ? 'danger' : 'primary'} busy={busy} isDisabled={isDisabled} onPress={() => void confirm()} autoFocus>
            {confirmLabel}
          </Button>
        </>
      }
    >
      <div className={styles.sentences}>{children}</div>
      <ErrorPanel error={error} compact />
    </Dialog>
  );
}

export interface DialogButtonProps extends Omit<ButtonProps, 'children' | 'onPress'> {
  readonly label: string;
  readonly children: (close: () => void) => ReactNode;
}

/** A button that opens a dialog. The dialog exists only while it is open, so its state starts afresh each time. */
export function DialogButton({ label, children, ...button }: DialogButtonProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button {...button} onPress={() => setOpen(true)}>
        {label}
      </Button>
      {isOpen && children(() => setOpen(false))}
    </>
  );
}

export interface ConfirmButtonProps
  extends Pick<ButtonProps, 'kind' | 'busy' | 'isDisabled'>,
    Pick<ConfirmDialogProps, 'title' | 'onConfirm' | 'danger' | 'children'> {
  readonly label: string;
  /** The default is the button's label. */
  readonly confirmLabel?: string;
}

/** A button that opens a {@link ConfirmDialog}. The dialog goes when the button goes. */
export function ConfirmButton({ label, confirmLabel = label, title, onConfirm, danger = false, children, ...button }: ConfirmButtonProps) {
  const [isOpen, setOpen] = useState(false);
  const close = () => setOpen(false);
  return (
    <>
      <Button {...button} onPress={() => setOpen(true)}>
        {label}
      </Button>
      <ConfirmDialog isOpen={isOpen} onClose={close} title={title} confirmLabel={confirmLabel} onConfirm={onConfirm} danger={danger}>
        {children}
      </ConfirmDialog>
    </>
  );
}

export interface MenuEntry {
  /** Needed only if the label can change, or can equal another entry's. */
  readonly id?: string;
  readonly label: string;
  readonly detail?: string;
  readonly icon?: ReactNode;
  readonly danger?: boolean;
  readonly isDisabled?: boolean;
  readonly onAction: () => void;
}
export interface MenuProps {
  readonly label: string;
  readonly items: OptionalItems<MenuEntry>;
  /** The button that opens the menu. The default shows three dots. */
  readonly trigger?: ReactNode;
}

export function Menu({ label, items, trigger }: MenuProps) {
  return (
    <MenuTrigger>
      {trigger ?? (
        <AriaButton aria-label={label} className={styles.dots ?? ''}>
          <Ellipsis />
        </AriaButton>
      )}
      <Popover className={styles.popover ?? ''} offset={4}>
        <MenuEntries label={label} items={items} />
      </Popover>
    </MenuTrigger>
  );
}

export function MenuButton({ label, items, ...button }: Omit<MenuProps, 'trigger'> & Omit<ButtonProps, 'children' | 'onPress'>) {
  return <Menu label={label} items={items} trigger={<Button {...button}>{label}</Button>} />;
}

/** Where the user has asked for a context menu: an element, and a point in the window. */
export interface MenuAnchor {
  readonly element: Element;
  readonly x: number;
  readonly y: number;
}

/** A menu that is open at a point. Render it after a `contextmenu` event, which a right click and the keyboard's menu key both send. */
export function ContextMenu({
  anchor,
  onClose,
  ...menu
}: Omit<MenuProps, 'trigger'> & { readonly anchor: MenuAnchor; readonly onClose: () => void }) {
  const trigger = useRef(anchor.element);
  return (
    <Popover
      isOpen
      onOpenChange={onClose}
      triggerRef={trigger}
      // After a zoom or a resize, the point can lie below the window.
      getTargetRect={() => new DOMRect(anchor.x, Math.min(anchor.y, innerHeight))}
      placement="bottom start"
      offset={0}
      aria-label={menu.label}
      className={styles.popover ?? ''}
    >
      <MenuEntries {...menu} autoFocus="first" onClose={onClose} />
    </Popover>
  );
}

function MenuEntries({ label, items, ...menu }: Omit<MenuProps, 'trigger'> & Pick<AriaMenuProps<object>, 'autoFocus' | 'onClose'>) {
  return (
    <AriaMenu aria-label={label} className={styles.menu ?? ''} {...menu}>
      {present(items).map((item) => (
        <MenuItem
          key={item.id ?? item.label}
          id={item.id ?? item.label}
          textValue={item.label}
          isDisabled={item.isDisabled ?? false}
          onAction={item.onAction}
          className={classNames(styles.entry, item.danger === true && styles.dangerEntry)}
        >
          {item.icon}
          <span className={styles.entryText}>
            <span>{item.label}</span>
            {item.detail !== undefined && <span className={styles.entryDetail}>{item.detail}</span>}
          </span>
        </MenuItem>
      ))}
    </AriaMenu>
  );
}

export interface ToastContent {
  readonly text: LocalizedText;
  readonly kind?: 'info' | 'success' | 'danger';
  readonly action?: { readonly label: string; readonly to: string };
  /** Keeps the toast visible until the user dismisses it. The default is true if `kind` is `danger`, and false otherwise. */
  readonly stays?: boolean;
  /** The code of the error that the toast reports. */
  readonly code?: ErrorCode;
}
interface ShownToast extends ToastContent {
  readonly id: number;
}

let toasts: readonly ShownToast[] = [];
let lastToast = 0;
const watchers = new Set<() => void>();
function setToasts(next: readonly ShownToast[]): void {
  toasts = next;
  for (const watcher of watchers) watcher();
}
const withoutToast = (id: number) => setToasts(toasts.filter((shown) => shown.id !== id));

/** Shows a toast. Only the four newest toasts are kept. */
export function toast(content: ToastContent): void {
  lastToast += 1;
  setToasts([...toasts.slice(-3), { ...content, id: lastToast }]);
}

/** Shows an error as a toast. Use this function if the screen has no error panel for the action that failed. */
export function toastError(error: unknown): void {
  const view = errorViewOf(error);
  toast({ text: view.what, code: view.code, kind: isOutage(view) ? 'info' : 'danger' });
}

export function clearToasts(): void {
  setToasts([]);
}

const toastIcons = { info: <Info />, success: <CircleCheck />, danger: <CircleAlert /> };

function ToastRow({ content }: { readonly content: ShownToast }) {
  const t = useTexts('ui');
  const localize = useLocalizedText();
  const [held, setHeld] = useState(false);
  const kind = content.kind ?? 'info';
  const stays = content.stays ?? kind === 'danger';
  useEffect(() => {
    if (held || stays) return;
    const timer = setTimeout(() => withoutToast(content.id), 6000);
    return () => clearTimeout(timer);
  }, [held, stays, content.id]);
  return (
    <li
      className={classNames(styles.toast, styles[kind])}
      onPointerEnter={() => setHeld(true)}
      onPointerLeave={() => setHeld(false)}
      onFocus={() => setHeld(true)}
      onBlur={() => setHeld(false)}
    >
      {toastIcons[kind]}
      <span className={styles.toastText}>{localize(content.text)}</span>
      {content.action !== undefined && (
        <Link to={content.action.to} onClick={() => withoutToast(content.id)}>
          {content.action.label}
        </Link>
      )}
      {content.code !== undefined && <ErrorLink code={content.code} />}
      <IconButton label={t('toast.close')} icon={<X />} size="small" onPress={() => withoutToast(content.id)} />
    </li>
  );
}

/** Keeps the token `--toasts` at the height of the toasts, so that screens and dialogs leave room for them. */
function reserveHeight(region: HTMLElement) {
  const observer = new ResizeObserver(() => document.documentElement.style.setProperty('--toasts', `${region.offsetHeight}px`));
  observer.observe(region);
  return () => observer.disconnect();
}

/** Displays the toasts. Render it once per window. */
export function ToastRegion() {
  const t = useTexts('ui');
  const shown = useSyncExternalStore(
    (watcher) => {
      watchers.add(watcher);
      return () => watchers.delete(watcher);
    },
    () => toasts,
  );
  return (
    <section ref={reserveHeight} aria-label={t('toast.region')} aria-live="polite" className={styles.toasts}>
      <ul>
        {shown.map((content) => (
          <ToastRow key={content.id} content={content} />
        ))}
      </ul>
    </section>
  );
}
