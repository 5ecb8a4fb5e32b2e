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

export const standardTaxRate = '19';
