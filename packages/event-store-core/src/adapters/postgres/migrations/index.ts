import { Archive1764000400000 } from './1764000400000-archive.js';
import { Replays1764000400001 } from './1764000400001-replays.js';
import { Receipts1764000400002 } from './1764000400002-receipts.js';
import { AppendedEvents1764000400003 } from './1764000400003-appended-events.js';
import { HandledMessages1764000400004 } from './1764000400004-handled-messages.js';
import { ErasedReferences1764000400005 } from './1764000400005-erased-references.js';
import { ForcedReplays1764000400006 } from './1764000400006-forced-replays.js';

export const migrations = [
  Archive1764000400000,
  Replays1764000400001,
  Receipts1764000400002,
  AppendedEvents1764000400003,
  HandledMessages1764000400004,
  ErasedReferences1764000400005,
  ForcedReplays1764000400006,
];
