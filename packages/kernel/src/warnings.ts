/** Takes a warning for the developers of a shop. Each of the shop's services binds its log. */
export abstract class Warnings {
  abstract warn(message: string): void;
}
