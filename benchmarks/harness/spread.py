"""Formats the rounds of a measurement."""
import statistics


def spread(values):
    """The median and the range."""
    values = list(values)
    return f"{statistics.median(values):.4g} ({min(values):.4g}-{max(values):.4g})"


def compared(values, baseline):
    """Both series, and each round's ratio."""
    return f"{spread(values)} against {spread(baseline)}, ratio {spread(new / old for new, old in zip(values, baseline, strict=True))}"
