using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Filters;

/// <summary>A condition on one header; unknown for records that do not have it, or have it without a value.</summary>
/// <param name="name">The header's.</param>
internal abstract class HeaderCondition(string name) : FilterCondition
{
    public override bool? Evaluate(RecordHeader[] headers)
    {
        // If the name repeats, the last header counts, as in every lookup by name.
        for (var i = headers.Length - 1; i >= 0; i--)
        {
            if (headers[i].Key == name)
            {
                return headers[i].Value is { } value ? Evaluate(value.Span) : null;
            }
        }

        return null;
    }

    /// <summary>What the condition is for this value of the header.</summary>
    protected abstract bool? Evaluate(ReadOnlySpan<byte> value);
}

/// <summary><c>name IS NOT NULL</c>.</summary>
internal sealed class Presence(string name) : HeaderCondition(name)
{
    public override bool? Evaluate(RecordHeader[] headers) => base.Evaluate(headers) == true;

    protected override bool? Evaluate(ReadOnlySpan<byte> value) => true;
}

/// <summary><c>name = value</c>, and the like.</summary>
/// <param name="name">The header's.</param>
/// <param name="accepted">How the header may compare with the value.</param>
/// <param name="value">What it is compared with.</param>
internal sealed class Comparison(string name, Comparisons accepted, FilterValue value) : HeaderCondition(name)
{
    protected override bool? Evaluate(ReadOnlySpan<byte> header) => value.CompareWith(header) switch
    {
        null => null,
        < 0 => (accepted & Comparisons.Less) != 0,
        0 => (accepted & Comparisons.Equal) != 0,
        _ => (accepted & Comparisons.Greater) != 0,
    };
}
