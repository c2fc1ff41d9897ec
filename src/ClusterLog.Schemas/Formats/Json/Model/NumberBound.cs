namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>A minimum or a maximum.</summary>
internal sealed record NumberBound(JsonNumber Value, bool IsMinimum, bool IsExclusive)
{
    private int Direction => IsMinimum ? 1 : -1;

    public static NumberBound? Tighter(NumberBound? first, NumberBound? second) =>
        first is not null && (second is null || first.Implies(second)) ? first : second;

    public bool Allows(JsonNumber number) => number.CompareTo(Value) * Direction >= (IsExclusive ? 1 : 0);

    /// <summary>Whether every number within this bound is within another bound on the same side.</summary>
    public bool Implies(NumberBound other) => other.Allows(Value) || (IsExclusive && Value == other.Value);

    /// <summary>The tightest bound that allows the same integers.</summary>
    public NumberBound ForIntegers() => (IsExclusive || !Value.IsInteger) && Value.NextInteger(Direction) is { } next
        ? new(next, IsMinimum, IsExclusive: false)
        : this;

    public override string ToString() => (IsMinimum, IsExclusive) switch
    {
        (true, false) => $"at least {Value} (minimum)",
        (true, true) => $"greater than {Value} (exclusiveMinimum)",
        (false, false) => $"at most {Value} (maximum)",
        (false, true) => $"less than {Value} (exclusiveMaximum)",
    };
}
