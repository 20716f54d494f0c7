from backup_host import Host, laid_out
from test_restore_role import require_restored


def test_local(hosts, tmp_path):
    program = laid_out(tmp_path / "p")
    m = hosts.servers.member(0)
    for n in ("m0", "m1", "m2"):
        h = Host(program, tmp_path / n, hosts.servers, "", n, {"environment_file": "", "verify": "file"})
        w = tmp_path / f"run-{n}"
        w.write_text(f'#!/bin/sh\nexec {program} --config {h.configure()} "$@"\n')
        w.chmod(0o755)
        if n == "m1":
            m.etcdctl("put", "/kept", "1")
        if n != "m2":
            h.good("backup")
    m.etcdctl("put", "/later", "1")
    v = {
        "__etcd_backup_program": f"{tmp_path}/run-{{{{ inventory_hostname }}}}",
        "__etcd_backup_program_files": [],
        "__etcd_backup_settings_files": [],
        "__host_packages": [],
        "__host_packages_missing": [],
        "etcd_backup_repository": "",
        "plainkube_backup_repository": "",
    }
    code, said = hosts.restore("--check", etcd_restore_snapshot="newest", **v)
    assert code == 0 and "found on m1" in said, said[-2500:]
    print(said[said.index("This restores") :][:400])
    code, said = hosts.restore("--check", etcd_restore_snapshot="deadbeef", **v)
    assert code != 0 and "starts with deadbeef" in said, said[-2500:]
    code, said = hosts.restore(etcd_restore_snapshot="newest", **v)
    assert code == 0, [said[i : i + 500] for i in range(len(said)) if said.startswith(("fatal", "[ERROR"), i)][:3]
    require_restored(hosts)
