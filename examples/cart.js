// A shopping cart that can be changed at any node at any time. The bucket merges the changes: an item that one browser
// adds while another one removes others stays, and a removed item does not come back.

// `gramme` is what `connect` of gramme-client returns. Call this when the service starts.
export const setUpCarts = (gramme) => gramme.ensure("carts", { conflictPolicy: "merge" });

export const cartOf = (gramme, user) => {
  const carts = gramme.bucket("carts");
  return {
    add: (product) => carts.patch(user, { add: { "/items": [product] } }),
    remove: (product) => carts.patch(user, { discard: { "/items": [product] } }),
    items: async () => (await carts.get(user))?.items ?? [],
  };
};
