# It is Friday, 08:00 UTC, in January.
- name: a rule without windows
  rules: {buoyancy: {}}
- name: a window that is open
  rules: {buoyancy: {windows: [{days: [Fri], start: "08:00", end: "09:00"}]}}
- name: a window that has just closed
  rules: {buoyancy: {windows: [{start: "07:00", end: "08:00"}]}}
  refused: rules.buoyancy.windows next opens in 23
- name: the night that began on Thursday in New York is not over
  rules: {buoyancy: {windows: [{days: [Thu], start: "22:00", end: "06:00", timeZone: America/New_York}]}}
- name: the nearest window is named
  rules: {buoyancy: {windows: [{days: [Sat, Sun]}, {start: "09:30", end: "12:00", timeZone: Europe/Berlin}]}}
  refused: next opens in 30
- name: another rule's window
  rules: {soft-slo: {windows: [{days: [Sun]}]}}
