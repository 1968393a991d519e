# A redis-py Sentinel client that keeps writing, and prints each node that acknowledges a write.
import sys
import time

from redis.exceptions import RedisError
from redis.sentinel import Sentinel

ca, *ports = sys.argv[1:]
options = {"ssl": True, "ssl_ca_data": ca, "ssl_check_hostname": True, "socket_timeout": 15}
redis = Sentinel([("localhost", int(port)) for port in ports], sentinel_kwargs=options, **options).master_for("synod")
while True:
    try:
        _, info = redis.pipeline(transaction=False).set("greeting", "hello").info("synod").execute()
        print("wrote at", info["synod_node"], flush=True)
    except RedisError as error:
        print("failed:", error, flush=True)
    time.sleep(0.2)
