---
# Its only input is plainkube_applications.
{}
