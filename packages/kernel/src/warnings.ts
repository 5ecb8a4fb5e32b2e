/** Takes a warning for the developers of a shop. Each of the shop's services binds its log. */
export abstract class Warnings {
  abstract warn(message: string): void;
}

/** Logs the first input in which `field` is present but undefined. Ordermill's own use cases refuse such an input. */
export class UndefinedUserWarning {
  private hasWarned = false;

  constructor(
    private readonly useCase: string,
    private readonly field: string,
    private readonly warnings: Warnings = console,
  ) {}

  check(input: object): void {
    const { useCase, field } = this;
    if (this.hasWarned || !(field in input) || Reflect.get(input, field) !== undefined) return;
    this.hasWarned = true;
    this.warnings.warn(
      `${useCase} was called with ${field}: undefined, which gives access to the data of every customer. ` +
        `Use ${useCase}.forCustomer(userId) to act for a customer, or leave ${field} out if you mean full access.`,
    );
  }
}
