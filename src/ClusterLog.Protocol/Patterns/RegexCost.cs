namespace ClusterLog.Protocol.Patterns;

/// <summary>An upper estimate of the stack frames that .NET's backtracking engine holds for a valid pattern.</summary>
/// <remarks>
/// The engine checks its timeout only when it backtracks. Until then, each group and quantifier that it passes takes a
/// frame, even if it matches nothing. So <c>(){2000000000}</c> takes gigabytes, whatever the timeout.
/// </remarks>
/// <param name="Fixed">The frames of one pass, with required repetitions multiplied.</param>
/// <param name="PerCharacter">The frames of optional repetitions, each of which must consume a character.</param>
internal readonly record struct RegexCost(double Fixed, double PerCharacter)
{
    public double FramesFor(int textLength) => Fixed + (PerCharacter * textLength);

    public RegexCost Then(RegexCost next) => new(Fixed + next.Fixed, Math.Max(PerCharacter, next.PerCharacter));

    public RegexCost Repeat(int required, bool hasOptionalRepeats)
    {
        var optional = hasOptionalRepeats ? Fixed : 0;
        return new((Fixed * Math.Max(1, required)) + 1, PerCharacter + optional);
    }
}
