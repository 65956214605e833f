"""Services with an objective: what they tolerate, why they miss, and what a move does to them."""
