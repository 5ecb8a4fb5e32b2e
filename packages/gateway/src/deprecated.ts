// Names of the first release. tools/releases/c1d40ef/upgrading.md says what replaces those that were removed.

export {
  /** @deprecated Use `createAccessControl`. */
  createAccessControl as createFrontDoor,
  /** @deprecated Use `RunningAccessControl`. */
  type RunningAccessControl as RunningFrontDoor,
} from './access-control.js';
export {
  /** @deprecated Use `accessSettings`. */
  accessSettings as frontDoorSettings,
} from './settings.js';
export {
  /** @deprecated Internal. */
  createHttpUpstream,
  /** @deprecated Internal. */
  type HttpUpstreamOptions,
  /** @deprecated Internal. */
  type Upstream,
} from './upstream.js';
