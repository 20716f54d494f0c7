---
# The last run of each file. One without content has failed. Only make faults writes this.
test_applications.py: {attempts: 1, commit: 61b0a21cb67eb8badd77a75e161a469ffba6724b, content: 0ecd43e6a27da4b1c321, minutes: 3}
test_awx_jobs.py: {attempts: 1, commit: 997bbec230aed294eb14acf6c3d807f53f9b1021, content: 9c7980fc624cc3de044f, minutes: 11}
test_changes.py: {attempts: 1, commit: eb1fc2544c223860c36601b8ca7af299bb02170b, content: 44dce4a355818b5d7180, minutes: 18}
test_documentation.py: {attempts: 3, commit: 444ed2f9140b8e2554b71b026b87670430889fb8, content: cab2e1b5d549d5db2a83, minutes: 9}
test_drills.py: {attempts: 1, commit: e8e56552547932b5b6fe14ea056023af5ce9fbb7, content: dbe6e746c3090fcea7bd, minutes: 22}
test_edge.py: {attempts: 1, commit: 61b0a21cb67eb8badd77a75e161a469ffba6724b, content: 19c552e0c1afe00b9eea, minutes: 6}
test_edge_pair.py: {attempts: 1, commit: 783c1ae532684bb14aa6909b524b8c333e295311, content: 7f96e792b4299824d41c, minutes: 18}
test_etcd_backup.py: {attempts: 1, commit: 61b0a21cb67eb8badd77a75e161a469ffba6724b, content: 6a2be3f41cc8afe1dcb3, minutes: 10}
test_etcd_members.py: {attempts: 1, commit: b4e2e6e273e561311c86913d0e2a62b49bced037, content: f1ed129dae6d7a6465d4, minutes: 5}
test_etcd_migration.py: {attempts: 1, commit: 444ed2f9140b8e2554b71b026b87670430889fb8, content: 64efa569be5e8dfc8ae8, minutes: 2}
test_etcd_restore.py: {attempts: 1, commit: eb1fc2544c223860c36601b8ca7af299bb02170b, content: df8c8fb936cab23eab1f, minutes: 38}
test_evidence.py: {attempts: 1, commit: e8e56552547932b5b6fe14ea056023af5ce9fbb7, content: d964ad6b60144620defc, minutes: 2}
test_explain_node.py: {attempts: 1, commit: e8e56552547932b5b6fe14ea056023af5ce9fbb7, content: 129861b0e41859ae7551, minutes: 8}
test_habits.py: {attempts: 1, commit: 997bbec230aed294eb14acf6c3d807f53f9b1021, content: 41f60588428d61b62094, minutes: 3}
test_hosts_come_and_go.py: {attempts: 1, commit: 35ba0d454f35c1c75edd272bbfe488cc1a1fe49e, content: e2905fac1bea7b9d1432, minutes: 7}
test_ingress_controllers.py: {attempts: 1, commit: 783c1ae532684bb14aa6909b524b8c333e295311, content: 2d50bf3000734e8084d7, minutes: 14}
test_installed_collection.py: {attempts: 1, commit: 3aad2c2b1c31add6fbf6ec82f04d02a579609fb5, content: 084f43b6f07e83c15155, minutes: 5}
test_killed_runs.py: {attempts: 1, commit: 1b2ec5a4992112cd6e20037a0ff316fb73047dc4, content: ab495a33b74639f56c40, minutes: 7}
test_leaving_ingress_nginx.py: {attempts: 1, commit: 51b52f1161a1205d0b0ad71f8c2cba3bf40bfd3d, content: d184e270811688ab3d39, minutes: 4}
test_life_1_installed.py: {attempts: 1, commit: 1b2ec5a4992112cd6e20037a0ff316fb73047dc4, content: ebd093e1eed50f9b0309, minutes: 18}
test_life_2_rotated.py: {attempts: 1, commit: 1b2ec5a4992112cd6e20037a0ff316fb73047dc4, content: 45fa982a47c3616c7a17, minutes: 17}
test_life_3_sick.py: {attempts: 2, commit: 1b2ec5a4992112cd6e20037a0ff316fb73047dc4, content: 5cf2a23d9977b579f593, minutes: 19}
test_life_4_restored.py: {attempts: 1, commit: 1b2ec5a4992112cd6e20037a0ff316fb73047dc4, content: 21bdd2dc6b3af4368dca, minutes: 11}
test_life_5_expired.py: {attempts: 2, commit: 1b2ec5a4992112cd6e20037a0ff316fb73047dc4, content: e07c9a622b13ddb332a2, minutes: 16}
test_life_6_reset.py: {attempts: 1, commit: 1b2ec5a4992112cd6e20037a0ff316fb73047dc4, content: f11fc04bae406739dc01, minutes: 11}
test_log_shipping.py: {attempts: 1, commit: e8e56552547932b5b6fe14ea056023af5ce9fbb7, content: 2cbfa9d528515b304b50, minutes: 5}
test_long_integration.py: {commit: fae4c7f913975f7bf527299b4c32b86ebea68bd9, content: 74188d09a797fcb3629b}
test_machine_1_kernel.py: {attempts: 1, commit: 9c512c7accdb833facef8bd8fcf4a5de6f627282, content: bf77f6580c4d8821374c, minutes: 6}
test_machine_2_maintenance.py: {attempts: 1, commit: 9c512c7accdb833facef8bd8fcf4a5de6f627282, content: ed6bb7572df9f7c316b8, minutes: 9}
test_machine_3_hardening.py: {attempts: 1, commit: 9c512c7accdb833facef8bd8fcf4a5de6f627282, content: 87c0b2c76f38e32464d3, minutes: 15}
test_monitoring.py: {attempts: 1, commit: 1b2c45dd8f350018194879a1f7d868886d143f25, content: ee27593945e0dfc3889b, minutes: 37}
test_new_component.py: {attempts: 1, commit: 444ed2f9140b8e2554b71b026b87670430889fb8, content: 3ad4d230ea5c8f524bee, minutes: 6}
test_newcomer.py: {attempts: 1, commit: 98783b43c19d4742dfedae38cb09755e3e2eb9bc, content: e6902b77acd17e913e20, minutes: 7}
test_old_ansible.py: {attempts: 1, commit: cf379b428bc120742ce94e441883c907b50e0086, content: c7b7c608157af556d346, minutes: 4}
test_old_etcd.py: {attempts: 1, commit: 1b2c45dd8f350018194879a1f7d868886d143f25, content: fe5880cd8eb95ffea619, minutes: 2}
test_own_network.py: {attempts: 1, commit: 997bbec230aed294eb14acf6c3d807f53f9b1021, content: 1abecc71c7d76ee38fbd, minutes: 5}
test_production_days.py: {attempts: 1, commit: 51124a4506cbc79fd447fbf2440600d67866fc16, content: 54fdf4f34d21a52843c6, minutes: 22}
test_rotation.py: {attempts: 1, commit: eb1fc2544c223860c36601b8ca7af299bb02170b, content: fea847af5b6a7861f2c3, minutes: 41}
test_running_cluster.py: {attempts: 1, commit: 51124a4506cbc79fd447fbf2440600d67866fc16, minutes: 28}
test_single_host.py: {attempts: 1, commit: 61b0a21cb67eb8badd77a75e161a469ffba6724b, content: 0f55c6b4b428411c3a13, minutes: 5}
test_slow_disk.py: {attempts: 1, commit: 1b2c45dd8f350018194879a1f7d868886d143f25, content: 9c6fa889b18afa320bb1, minutes: 8}
test_stored_samples.py: {attempts: 2, commit: 1b2c45dd8f350018194879a1f7d868886d143f25, content: 3443d34b8e8fcea0f204, minutes: 1}
test_surroundings.py: {attempts: 1, commit: 45816756da270fb21c7008ae6e4ba526f32e3d8f, content: a9c11ac90e4d83f1bbe6, minutes: 23}
test_three_hosts.py: {attempts: 1, commit: 61b0a21cb67eb8badd77a75e161a469ffba6724b, content: 1c94ee037e33715081e5, minutes: 13}
test_twin.py: {attempts: 4, commit: dbf3b774b47c790bea2224f496e12773f29dc2b1, content: b8ab46a8ca55b5e9d035, minutes: 4}
test_update.py: {attempts: 1, commit: 1b2ec5a4992112cd6e20037a0ff316fb73047dc4, content: 1d0130e0f97179c2638b, minutes: 8}
test_update_from_older.py: {attempts: 1, commit: 444ed2f9140b8e2554b71b026b87670430889fb8, minutes: 21}
test_upgrade.py: {attempts: 1, commit: 51124a4506cbc79fd447fbf2440600d67866fc16, content: 9bc3f08d8e3300edfa23, minutes: 14}
test_upgrade_single_host.py: {attempts: 1, commit: 1dbf281a18c53cc783959e2a56eae19d74925bb7, content: d571d3e96d5c20bbc137, minutes: 12}
test_worst_days.py: {attempts: 1, commit: eb1fc2544c223860c36601b8ca7af299bb02170b, content: 774f64372203ece4268f, minutes: 26}
