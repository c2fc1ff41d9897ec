using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Filters;

/// <summary>A part of a filter: true, false, or null where that is unknown, as in SQL. Immutable.</summary>
internal abstract class FilterCondition
{
    /// <summary>What the condition is for a record with these headers.</summary>
    public abstract bool? Evaluate(RecordHeader[] headers);
}

/// <summary><c>a AND b AND c</c>.</summary>
internal sealed class AllOf(FilterCondition[] terms) : FilterCondition
{
    public override bool? Evaluate(RecordHeader[] headers)
    {
        bool? result = true;
        for (var term = 0; term < terms.Length && result != false; term++)
        {
            result &= terms[term].Evaluate(headers);
        }

        return result;
    }
}

/// <summary><c>a OR b OR c</c>.</summary>
internal sealed class AnyOf(FilterCondition[] terms) : FilterCondition
{
    public override bool? Evaluate(RecordHeader[] headers)
    {
        bool? result = false;
        for (var term = 0; term < terms.Length && result != true; term++)
        {
            result |= terms[term].Evaluate(headers);
        }

        return result;
    }
}

/// <summary><c>NOT a</c>.</summary>
internal sealed class Negation(FilterCondition condition) : FilterCondition
{
    public override bool? Evaluate(RecordHeader[] headers) => !condition.Evaluate(headers);
}
