"""Real tools that evict, but not as kubectl does: VPA, kubernetes-sigs/descheduler and Ansible."""
