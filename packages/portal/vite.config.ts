import react from '@vitejs/plugin-react';
import { defineConfig } from 'vite';
import { compression } from 'vite-plugin-compression2';

const gateway = 'http://localhost:8000';

export default defineConfig({
  root: import.meta.dirname,
  plugins: [react(), compression({ algorithms: ['brotliCompress'], threshold: 1_000 })],
  // The kernel's own build may be missing or outdated. From the contracts, the portal imports only types.
  resolve: { alias: { '@ordermill/kernel': `${import.meta.dirname}/../kernel/src/index.ts` } },
  build: {
    outDir: 'dist/web',
    emptyOutDir: true,
    manifest: true,
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    chunkSizeWarningLimit: 800,
    rolldownOptions: {
      checks: { bundlerTimings: false },
      // One file for all code of the first load, and one for what the pages of an order share: separate files compress worse.
      output: {
        codeSplitting: {
          groups: [
            { name: 'base', tags: ['$initial'] },
            // Other pages use these too, and would otherwise load the whole next group.
            { name: 'shared', test: /(copy-button\.tsx|api[\\/]payments\.ts)$/ },
            { name: 'order', test: /pages[\\/](order-(view|details|payment)|cancel-order)\.tsx$/ },
          ],
        },
      },
    },
  },
  server: { proxy: { '/api': gateway, '/auth': gateway } },
});
