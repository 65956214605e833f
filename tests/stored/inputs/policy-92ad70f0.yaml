preset: recommended-v2
enforce: [shop]
scope: {schedulerNames: [default-scheduler], enrolment: false}
signals: {prometheus: {url: "http://127.0.0.1:PORT"}}
