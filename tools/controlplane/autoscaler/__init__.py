"""The real Cluster Autoscaler with its KWOK provider, which creates and deletes Node objects instead of machines."""
