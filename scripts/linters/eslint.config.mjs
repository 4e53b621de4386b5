// scripts/lint uses a copy in build/linters, where these imports resolve.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { files: ['http/ui/**'], languageOptions: { globals: globals.browser } },
  { ignores: ['http/ui/**'], languageOptions: { globals: globals.node } },
];
