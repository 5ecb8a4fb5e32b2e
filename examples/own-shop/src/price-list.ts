interface Product {
  /** In euros, including tax. */
  readonly price: string;
  /** In percent. */
  readonly taxRate: string;
}

/** By SKU. A real shop would read this from its catalogue. */
export const priceList: ReadonlyMap<string, Product> = new Map([
  ['MUG', { price: '30.00', taxRate: '19' }],
  ['TEA', { price: '10.70', taxRate: '7' }],
  ['TEAPOT', { price: '130.00', taxRate: '19' }],
  ['VASE', { price: '130.00', taxRate: '19' }],
]);

const standardTaxRate = '19';

/** Lines that are not in the list, such as postage, have the standard rate. */
export const findTaxRate = (sku?: string | null): string => priceList.get(sku ?? '')?.taxRate ?? standardTaxRate;
