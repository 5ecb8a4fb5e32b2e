# A team's shop with one added service, and its own image of the payment service.
extraServices: [gift-cards]
images:
  gift-cards: registry.example.org/my-shop:1.0.0
  payment: registry.example.org/my-shop:1.0.0
env:
  services:
    ORDER_APPROVALS: gift-cards
  payment:
    PAYMENT_GATEWAY: custom
  gift-cards:
    MAX_BALANCE: 500
