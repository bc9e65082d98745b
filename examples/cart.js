// A shopping cart that can be changed at any node at any time. The bucket merges the changes: an item that one browser
// adds while another one removes others stays, and a removed item does not come back.

const headers = { "Content-Type": "application/json" };

async function checked(request, ...fine) {
  const answer = await request;
  if (!answer.ok && !fine.includes(answer.status)) throw new Error(await answer.text());
  return answer;
}

// Call this once, when you set up the service.
export const setUpCarts = (node) =>
  checked(fetch(`${node}/v1/buckets/carts`, { method: "PUT", headers, body: '{"conflictPolicy":"merge"}' }));

// `node` is the address of any node, such as http://127.0.0.1:8081
export const cartOf = (node, user) => {
  const url = `${node}/v1/kv/carts/${encodeURIComponent(user)}`;
  const change = (operations) => checked(fetch(url, { method: "PATCH", headers, body: JSON.stringify(operations) }));
  return {
    add: (product) => change({ add: { "/items": product } }),
    remove: (product) => change({ discard: { "/items": product } }),
    async items() {
      const answer = await checked(fetch(url), 404);
      return (answer.ok && (await answer.json()).items) || [];
    },
  };
};
