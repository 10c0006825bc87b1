/** Lets the menu, the search and the welcome screen open the dialog that verifies evidence. It needs no profile. */
import { createContext, lazy, type ReactNode, Suspense, useCallback, useContext, useState } from 'react';
import { useEvent } from '../../api/client.ts';

const VerifyDialog = lazy(() => import('./verify-dialog.tsx'));
const OpenVerifier = createContext<() => void>(() => undefined);

export const useOpenVerifier = () => useContext(OpenVerifier);

export function EvidenceVerifier({ children }: { readonly children: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  const open = useCallback(() => setOpen(true), []);
  useEvent('app.verifyEvidence', open);
  return (
    <OpenVerifier value={open}>
      {children}
      <Suspense>{isOpen && <VerifyDialog onClose={() => setOpen(false)} />}</Suspense>
    </OpenVerifier>
  );
}
