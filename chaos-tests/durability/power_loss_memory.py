#!/usr/bin/env python3
"""All brokers lose power under a topic with durability=memory: no more is lost than the documented bound.

Usage: chaos-tests/run power-loss-memory [--rounds 10] [--seed N]
The brokers run on the disk of ClusterLog.PowerLoss, which loses everything that was not fsynced.
"""
import argparse
import random
import sys

import cluster as harness
from cluster import Cluster, say
from memory_durability import show_bounded_loss

# Small files, so that rolls, recycling, segments and checkpoints happen all the time, and power goes in between.
SETTINGS = {
    "Limits.FrameBytesMax": "1 MiB",
    "Limits.RecordBytesMax": "512 KiB",
    "Storage.WalFileBytes": "4 MiB",
    "Storage.SegmentBytesMax": "2 MiB",
    "Storage.SegmentFlushBytes": "128 KiB",
    "Storage.SegmentFlushInterval": "500ms",
    "Storage.CheckpointEntries": "200",
}


def power_loss_cluster(seed):
    return Cluster(
        extra=[part for name, value in SETTINGS.items() for part in ("--set", f"{name}={value}")],
        server=harness.POWER_LOSS,
        arguments_of=lambda broker: ("--set", "Storage.WalSync=Fdatasync") if broker == 2 else (),
        environment_of=lambda broker: {
            "POWER_LOSS_SEED": str(seed * 10 + broker),
            "POWER_LOSS_REACHING": "0",
            "POWER_LOSS_WAL": "held" if broker == 2 else "lasting",
        })


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1 << 27))
    arguments = parser.parse_args()
    say(f"seed {arguments.seed}")
    chance = random.Random(arguments.seed)
    harness.build("chaos-tests/ClusterLog.PowerLoss")
    with power_loss_cluster(arguments.seed) as cluster:
        show_bounded_loss(cluster, arguments.rounds, chance)
    print("ok")


if __name__ == "__main__":
    sys.exit(main())
