"""Counts whole, node-local DRA devices as resources, so that the filters and the solver need not know of them.

That happens when a snapshot is assembled. Read `counting.py` first.

Requests count if they are `exactly` requests of a ResourceClaimTemplate, or extended resources that only DRA serves. A
count cannot express the following, so their pods are neither moved nor planned for:

* a named or shared ResourceClaim, or a replacement that would ask for other devices than its predecessor has;
* a claim with `matchAttribute`, `distinctAttribute`, `firstAvailable`, `capacity`, `adminAccess` or an unknown field;
* a selector that fails on any device;
* devices that all have `consumesCounters`, `allowMultipleAllocations`, `bindingConditions`, `nodeAllocatableResources`
  or an unknown field;
* a matching device in a ResourceSlice without `nodeName`.
"""
