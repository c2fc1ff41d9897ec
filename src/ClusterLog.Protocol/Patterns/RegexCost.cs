using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterLog.Protocol.Patterns;

/// <summary>An upper estimate of the stack frames that .NET's backtracking engine holds for a valid pattern.</summary>
/// <remarks>
/// The engine checks its timeout only when it backtracks. Until then, each group and quantifier that it passes takes a
/// frame, even if it matches nothing. So <c>(){2000000000}</c> takes gigabytes, whatever the timeout.
/// </remarks>
/// <param name="Fixed">The frames of one pass, with required repetitions multiplied.</param>
/// <param name="PerCharacter">The frames of optional repetitions, each of which must consume a character.</param>
internal readonly partial record struct RegexCost(double Fixed, double PerCharacter)
{
    public static RegexCost Of(string pattern)
    {
        var outer = new Stack<RegexCost>();
        RegexCost sequence = default;
        RegexCost last = default;
        foreach (Match token in RegexSyntax.Token().Matches(pattern))
        {
            if (token.Groups["unusual"].Success)
            {
                return OfUnknownStructure(pattern);
            }

            if (token.Groups["quantifier"].Success)
            {
                last = last.Repeat(token);
                continue;
            }

            sequence = sequence.Then(last);
            last = new(token.Groups["empty"].Success ? 1 : 0, 0);
            if (token.Groups["open"].Success)
            {
                outer.Push(sequence);
                sequence = default;
            }
            else if (token.Value == ")" && outer.TryPop(out var before))
            {
                last = sequence with { Fixed = sequence.Fixed + 1 };
                sequence = before;
            }
        }

        return sequence.Then(last);
    }

    public double FramesFor(int textLength) => Fixed + (PerCharacter * textLength);

    /// <summary>Comments and nested classes can hide parentheses, so every count may apply to everything.</summary>
    private static RegexCost OfUnknownStructure(string pattern)
    {
        double frames = pattern.Length;
        foreach (Match count in Count().Matches(pattern))
        {
            frames *= RequiredBy(count);
        }

        return new(frames, frames * Math.Max(1, pattern.AsSpan().Count('(')));
    }

    private static double RequiredBy(Match quantifier)
    {
        var digits = quantifier.Groups["min"];
        return digits.Success ? Math.Max(1, double.Parse(digits.ValueSpan, CultureInfo.InvariantCulture)) : 1;
    }

    private RegexCost Then(RegexCost next) => new(Fixed + next.Fixed, Math.Max(PerCharacter, next.PerCharacter));

    private RegexCost Repeat(Match quantifier)
    {
        var optional = quantifier.Groups["more"].Success ? Fixed : 0;
        return new((Fixed * RequiredBy(quantifier)) + 1, PerCharacter + optional);
    }

    [GeneratedRegex(@"\{(?<min>[0-9]+)")]
    private static partial Regex Count();
}
