---
argument_specs:
  main:
    short_description: Let a systemd timer on the controller run site.yml
    description:
      - The timer runs C(site.yml) as the present user, with the directory, inventory and password files of this command.
      - It is only turned on after one such run has succeeded. The controller needs systemd, and root or sudo.
    # +marks: [not_installed]
    options:
      regular_run_timer:
        type: bool
        default: true
        description: With V(false), the timer is removed, and the cluster expects no further regular run.
      regular_run_calendar:
        type: str
        default: Tue 05:30 UTC
        # +syntax: calendar
        description: When the timer runs, as C(OnCalendar) of systemd. Choose at least one time in each month.
