namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>The allowed number of characters, items or properties. Both ends are inclusive.</summary>
internal readonly record struct CountRange(int Min, int Max)
{
    public static readonly CountRange Any = new(0, int.MaxValue);

    public bool IsEmpty => Min > Max;

    public CountRange Intersect(CountRange other) => new(Math.Max(Min, other.Min), Math.Min(Max, other.Max));

    /// <summary>The rule that some of the given counts break, such as "at most 3 items (maxItems)", or null.</summary>
    /// <param name="keyword">What follows "min" and "max" in the keywords' names.</param>
    public string? FindBrokenRule(CountRange counts, string unit, string keyword)
    {
        if (counts.Min < Min)
        {
            return $"at least {Min} {unit} (min{keyword})";
        }

        return counts.Max > Max ? $"at most {Max} {unit} (max{keyword})" : null;
    }
}
