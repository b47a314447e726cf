"""`huey_consumer huey_shop.huey` works, and `python3 huey_shop.py KEY...` publishes."""

import os
import sys

from huey import RedisHuey

huey = RedisHuey("shop", url=os.environ["REDIS_URL"])


@huey.task()
def pay(order):
    print("charged", order)


if __name__ == "__main__":
    # Tasks are named after their module, which must not be __main__.
    import huey_shop

    for each in sys.argv[1:]:
        huey_shop.pay(each)
