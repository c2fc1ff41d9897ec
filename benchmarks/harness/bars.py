"""Draws what `compare` measured as SVG: a group of bars for each load, one for each system."""
import html

LABELS, BAR, WIDTH, ROW = 250, 520, 940, 17
COLOURS = ("#1f77b4", "#7f7f7f", "#bcbd22", "#17becf", "#ff7f0e", "#9467bd", "#2ca02c")


def figure(value):
    """Three digits, or all that stand before the point."""
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def draw(results, durability):
    """The picture's text. In each group the longest bar is the greatest value."""
    lines, top = [], 30
    colours = dict(zip(durability, COLOURS))
    for row in results:
        note = "more is better" if row["more"] else "less is better"
        lines.append(f'<text x="10" y="{top}" font-weight="bold">{html.escape(row["name"])} ({row["unit"]}, {note})</text>')
        greatest = max(row["medians"].values())
        for kind, value in row["medians"].items():
            top += ROW
            low, high = row["spread"][kind]
            label = figure(value) + (f" ({figure(low)} to {figure(high)})" if high > low else "")
            length = BAR * value / greatest
            lines.append(f'<text x="{LABELS - 8}" y="{top}" text-anchor="end">{html.escape(kind)}</text>'
                         f'<rect x="{LABELS}" y="{top - 11}" width="{length:.1f}" height="13" fill="{colours[kind]}"/>'
                         f'<text x="{LABELS + length + 6:.1f}" y="{top}">{label}</text>')
        top += 2 * ROW
    for kind, text in durability.items():
        lines.append(f'<text x="10" y="{top}">{html.escape(f"{kind}: acknowledged once it is with {text}")}</text>')
        top += ROW
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{top}" font-family="sans-serif" font-size="12">',
        '<rect width="100%" height="100%" fill="white"/>', *lines, "</svg>"]) + "\n"
