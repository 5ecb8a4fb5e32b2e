/**
 * A row becomes visible at its commit, a little after its `due`, so the cursor stays this far behind. A thorough poll finds even
 * later rows.
 */
const lateMicroseconds = 1_000_000;
const firstId = '00000000-0000-0000-0000-000000000000';

/**
 * Where a search through due jobs resumes. An index keeps the entries of finished jobs until the next vacuum, which an old transaction can delay.
 * So each search begins where the last one ended, and only a thorough poll looks further back.
 */
export class Cursor {
  /** In microseconds since 1970, like the other times of the database. */
  due = 0;
  id = firstId;
  private reported = Infinity;

  /** Makes the next search look back to this time, in milliseconds since 1970. One millisecond more allows for rounding. */
  report(due: number): void {
    this.reported = Math.min(this.reported, Math.floor(due - 1) * 1_000);
  }

  /** Call this before each search. It moves back to the earliest time that was reported. */
  rewind(): void {
    if (this.reported <= this.due) this.moveTo(this.reported, firstId);
    this.reported = Infinity;
  }

  moveTo(due: number, id: string): void {
    this.due = due;
    this.id = id;
  }

  /**
   * Call this after a search at the time `now`. If the search stopped at its limit, pass its `last` job, so that the next one
   * resumes there.
   */
  advance(now: number, last?: { readonly due: number; readonly id: string }): void {
    const settled = now - lateMicroseconds;
    if (last && last.due < settled) this.moveTo(last.due, last.id);
    else this.moveTo(settled, firstId);
  }
}
