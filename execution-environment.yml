---
# The image in which AWX, AAP and ansible-navigator run playbooks: ansible-builder build --tag plainkube-ee. The project contains the collection.
version: 3
images:
  # ansible-builder needs a distribution with dnf, and this one has Python 3.15.
  base_image: {name: "docker.io/library/fedora:45"}
dependencies:
  python_interpreter: {package_system: python3.15, python_path: /usr/bin/python3.15}
  ansible_core: {package_pip: "ansible-core>=2.22"}
  ansible_runner: {package_pip: ansible-runner}
  galaxy: collections/requirements.yml
  python: meta/ee-requirements.txt
  system: meta/ee-bindep.txt
additional_build_steps:
  prepend_final:
    # For charts and kustomizations. A test compares the addresses and checksums with plugins/data/catalogue.yml.
    - >-
      RUN arch=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/') && cd /usr/local/bin
      && curl -fsSL -o helm.tar.gz https://get.helm.sh/helm-v4.3.2-linux-$arch.tar.gz
      && sha256sum helm.tar.gz | grep
      -e d1c0278d46beab79582d7e50f5b3dc206944ba8e577cde618513fd07daa53983 -e df31cb61680ef728f82c770e5280dd565617bee6b039d37e85c677288be4bbb0
      && tar -xzf helm.tar.gz --no-same-owner --strip-components=1 linux-$arch/helm && rm helm.tar.gz
      && curl -fsSL -o kubectl https://dl.k8s.io/v1.37.3/bin/linux/$arch/kubectl
      && sha256sum kubectl | grep
      -e 9a1b55af2795b25dd288dbef62387db9b5530087ab918d28c6ad067f2e3cb07c -e da160b41491cc5c5e575d78bb665810fb900f70fad666d834094b24ec56d304f
      && chmod 0755 kubectl
  append_final:
    # For projects whose ansible.cfg does not enable them. Newer versions of AWX override this: docs/awx.md.
    - ENV ANSIBLE_CALLBACKS_ENABLED=plainkube.cluster.answers,plainkube.cluster.summary
    # Otherwise each job begins with this warning of ansible-core.
    - ENV PYTHONWARNINGS="ignore:DSA is deprecated::ansible._internal._ssh._ssh_agent"
