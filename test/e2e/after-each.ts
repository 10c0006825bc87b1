/** The checks that end every window test. vitest.config.ts loads this file before each test file. */
import { afterEach, expect } from 'vitest';
import { takeDocumentScrolls } from './document-scrolls.ts';

afterEach(() => expect(takeDocumentScrolls()).toEqual([]));
