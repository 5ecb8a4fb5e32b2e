// A measured process loads this with `--import`. It samples its heap for as long as a connection to it lasts. See survivors.ts.
import { once } from 'node:events';
import { createServer } from 'node:net';

/** The mean distance between two samples, in bytes. */
const samplingInterval = 4_096;

// oxlint-disable-next-line typescript/no-misused-promises -- a failure should end the process
createServer({ allowHalfOpen: true }, async (socket) => {
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connect();
  const options = { samplingInterval, includeObjectsCollectedByMajorGC: true };
  await session.post('HeapProfiler.startSampling', options);
  socket.write('\n');
  await once(socket.resume(), 'end');
  const { profile } = await session.post('HeapProfiler.stopSampling');
  session.disconnect();
  socket.end(JSON.stringify(profile.head));
})
  .listen(`\0ordermill-heap-${process.pid}`)
  .unref();
