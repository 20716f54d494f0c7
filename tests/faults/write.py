# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs on a node: creates Events through its API proxy until standard input closes, then prints the results as JSON.

One client starts a write on a new connection four times a second. Another keeps its connection. Neither retries.
Arguments: a label for the Events, and the timeout of a write in seconds.
"""

import http.client
import json
import select
import socket
import ssl
import sys
import threading
import time
import uuid

LABEL, PATIENCE, AT_MOST = sys.argv[1], float(sys.argv[2]), 600
context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
context.load_cert_chain("/var/lib/kubelet/pki/kubelet-client-current.pem")
results, ended = [], threading.Event()


def connection():
    return http.client.HTTPSConnection("127.0.0.1:6443", timeout=PATIENCE, context=context)


def write(way, keep):
    name, began, fault = str(uuid.uuid4()), time.time(), ""
    about = {"kind": "Node", "name": socket.gethostname()}
    event = {"metadata": {"name": name, "labels": {"writer": LABEL}}, "involvedObject": about}
    try:
        way.request("POST", "/api/v1/namespaces/default/events", json.dumps(event))
        answer = way.getresponse()
        body = answer.read()
        fault = "" if answer.status == 201 else f"{answer.status} {body[:200]}"
    except (OSError, http.client.HTTPException) as error:
        fault = repr(error)
    if fault or not keep:
        way.close()
    results.append({"name": name, "began": began, "took": time.time() - began, "kept": keep, "fault": fault})


def write_on_one_connection():
    way = connection()
    while not ended.wait(0.25):
        write(way, True)


threads = [threading.Thread(target=write_on_one_connection)]
threads[0].start()
while len(threads) < 4 * AT_MOST and not select.select([sys.stdin], [], [], 0.25)[0]:
    threads.append(threading.Thread(target=write, args=(connection(), False)))
    threads[-1].start()
ended.set()
for thread in threads:
    thread.join()
print(json.dumps(results))
