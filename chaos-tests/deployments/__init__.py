"""Runs the files of deploy/ without a container runtime, for kubernetes.py and compose.py."""
