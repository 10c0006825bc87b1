/** Mounts the React app in the main window. */
import { QueryClientProvider } from '@tanstack/react-query';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { Router } from 'wouter';
import { useHashLocation } from 'wouter/use-hash-location';
import { connect, makeQueryClient } from '../api/client.ts';
import { watchRepeatedInput } from '../ui/repeated-input.ts';
import { App } from './app.tsx';
import { disableSideButtons } from './back-and-forward.ts';
import { ErrorBoundary } from './error-boundary.tsx';

const root = document.getElementById('root');
if (root === null) throw new Error('The page has no #root element.');
const queries = makeQueryClient();
connect(queries);
disableSideButtons();
watchRepeatedInput();
createRoot(root).render(
  <StrictMode>
    <ErrorBoundary>
      <QueryClientProvider client={queries}>
        <Router hook={useHashLocation}>
          <App />
        </Router>
      </QueryClientProvider>
    </ErrorBoundary>
  </StrictMode>,
);
