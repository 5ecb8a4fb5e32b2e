import { startStandalone, useBackup } from './backup.js';

describe('A backup that is made while orders are placed', () => {
  const { restore } = useBackup();

  it('is restored with the old broker, whose messages are newer than the backup', () => restore(startStandalone));
});
