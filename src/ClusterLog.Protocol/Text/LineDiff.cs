namespace ClusterLog.Protocol.Text;

/// <summary>A line of a diff.</summary>
/// <param name="Mark">'-' if removed, '+' if added, ' ' if unchanged, and '@' for lines that are left out.</param>
/// <param name="Text">The line, or how many lines are left out.</param>
internal readonly record struct DiffLine(char Mark, string Text);

/// <summary>Compares two texts by lines, in bounded time and memory.</summary>
internal static class LineDiff
{
    /// <summary>Above this many edits, everything between the common start and end counts as replaced.</summary>
    public const int EditsMax = 1_000;

    private const int ContextLines = 3;

    /// <summary>The changed lines with three lines of context. Empty if the texts have the same lines.</summary>
    public static List<DiffLine> Changes(string before, string after)
    {
        var all = Compare(before.Split('\n'), after.Split('\n'));
        var isShown = new bool[all.Count];
        for (var i = 0; i < all.Count; i++)
        {
            if (all[i].Mark != ' ')
            {
                isShown.AsSpan(Math.Max(0, i - ContextLines)..Math.Min(all.Count, i + ContextLines + 1)).Fill(true);
            }
        }

        List<DiffLine> shown = [];
        for (var i = isShown.Contains(true) ? 0 : all.Count; i < all.Count;)
        {
            var hidden = Array.IndexOf(isShown, true, i) is >= 0 and var next ? next - i : all.Count - i;
            shown.Add(hidden > 1 ? new('@', HumanFormat.Count(hidden, "unchanged line")) : all[i]);
            i += Math.Max(1, hidden);
        }

        return shown;
    }

    /// <summary>Every line of both texts, marked.</summary>
    public static List<DiffLine> Compare(string[] before, string[] after)
    {
        var start = before.AsSpan().CommonPrefixLength(after);
        var end = 0;
        while (start + end < Math.Min(before.Length, after.Length) && before[^(end + 1)] == after[^(end + 1)])
        {
            end++;
        }

        var (removed, added) = (before[start..^end], after[start..^end]);
        var middle = FindEdits(removed, added) ?? [.. Marked('-', removed), .. Marked('+', added)];
        return [.. Marked(' ', before[..start]), .. middle, .. Marked(' ', before[^end..])];
    }

    private static IEnumerable<DiffLine> Marked(char mark, string[] lines) =>
        lines.Select(line => new DiffLine(mark, line));

    // Myers, "An O(ND) Difference Algorithm and Its Variations". rounds[d][i] is the most lines of the old text that a
    // path can pass with i removals and d - i additions.
    private static List<DiffLine>? FindEdits(string[] before, string[] after)
    {
        List<int[]> rounds = [];
        for (var edits = 0; edits <= EditsMax; edits++)
        {
            var round = new int[edits + 1];
            rounds.Add(round);
            for (var removals = 0; removals <= edits; removals++)
            {
                var x = edits == 0 ? 0 : LastEdit(rounds[edits - 1], removals).End;
                var y = x + edits - (2 * removals);
                while (x < before.Length && y < after.Length && before[x] == after[y])
                {
                    (x, y) = (x + 1, y + 1);
                }

                round[removals] = x;
                if (x >= before.Length && y >= after.Length)
                {
                    return TraceBack(rounds, removals, before, after);
                }
            }
        }

        return null;
    }

    private static (bool IsRemoval, int End) LastEdit(int[] previous, int removals) =>
        removals == previous.Length || (removals > 0 && previous[removals - 1] >= previous[removals])
            ? (true, previous[removals - 1] + 1)
            : (false, previous[removals]);

    private static List<DiffLine> TraceBack(List<int[]> rounds, int removals, string[] before, string[] after)
    {
        List<DiffLine> lines = [];
        for (var edits = rounds.Count - 1; edits > 0; edits--)
        {
            var (isRemoval, x) = LastEdit(rounds[edits - 1], removals);
            lines.AddRange(Marked(' ', before[x..rounds[edits][removals]]).Reverse());
            lines.Add(isRemoval ? new('-', before[x - 1]) : new('+', after[x + edits - (2 * removals) - 1]));
            removals -= isRemoval ? 1 : 0;
        }

        // The caller has removed the common start, so the path begins with an edit.
        lines.Reverse();
        return lines;
    }
}
