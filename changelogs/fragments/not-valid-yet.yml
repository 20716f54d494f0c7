bugfixes:
  - >-
    Certificates - While ``site.yml`` renewed an expired CA, the nodes counted as not ready, so their pods lost their traffic and could
    be evicted. The nodes now stay ready.
  - >-
    Certificates - ``site.yml`` renews certificates and CAs that are not valid yet, as a run with wrong clocks leaves them. A renewed
    CA keeps its start of validity. The list of certificates (with the state ``FUTURE``), ``explain_host.yml``, the evidence, the audit
    of Ingresses and the alert ``CertificateNotValidYet`` report them: `certificates <docs/certificates.md>`__.
