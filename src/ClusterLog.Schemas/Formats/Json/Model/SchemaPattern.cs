using System.Diagnostics;
using System.Text.RegularExpressions;
using ClusterLog.Protocol.Patterns;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>
/// A regular expression of a schema. It starts on the backtracking engine, which is cheap to set up, and moves to the
/// non-backtracking engine for good once a match is slow. Thread safe.
/// </summary>
internal sealed class SchemaPattern
{
    private const int AttemptsMax = 3;
    private static readonly TimeSpan SlowMatch = TimeSpan.FromMilliseconds(1);

    private readonly BoundedRegex _regex;

    // Weak, because a schema can have thousands of patterns, and each engine can hold a few megabytes.
    private WeakReference<BoundedRegex>? _linear;
    private bool _switched;

    /// <exception cref="SchemaException">The pattern is invalid or exceeds a limit.</exception>
    public SchemaPattern(string source)
    {
        Source = source;
        try
        {
            _regex = new(PatternSyntax.Translate(source), RegexOptions.None, SchemaLimits.PatternTimeMax);
        }
        catch (RegexParseException exception)
        {
            throw new SchemaException(
                $"{JsonText.Quote(source)} is not a valid regular expression ({exception.Error})", exception);
        }
    }

    public string Source { get; }

    /// <summary>Null unless the pattern is too costly for the backtracking engine, whatever the text.</summary>
    public string? CostProblem => _regex.CanMatch(textLength: 0)
        ? null
        : $"the pattern {JsonText.Quote(Source)} repeats groups more than {BoundedRegex.FramesMax} times, or has a "
            + "lazy loop that can match nothing in an atomic group or lookaround";

    /// <summary>The cost of compiling, in characters. Ignoring case makes the engine expand every range.</summary>
    public int Size => 200 + (_regex.Pattern.Length * (PatternSyntax.MayIgnoreCase(Source) ? 50 : 1));

    /// <exception cref="SchemaException">The budget's steps or pattern time are used up.</exception>
    public bool IsMatch(string text, WorkBudget budget)
    {
        budget.Spend(1 + (text.Length / 64));

        // The clock also runs while this thread is paused. So a slow match is repeated, and the fastest attempt counts.
        var fastest = TimeSpan.MaxValue;
        bool? matches = null;
        for (var attempt = 0; attempt < AttemptsMax && (matches is null || fastest > SlowMatch); attempt++)
        {
            // One slow attempt that gave an answer may have been such a pause.
            if (attempt > 1 || (attempt == 1 && matches is null))
            {
                SwitchEngine(budget);
            }

            var start = Stopwatch.GetTimestamp();
            matches = TryMatch(text) ?? matches;
            fastest = TimeSpan.FromTicks(Math.Min(fastest.Ticks, Stopwatch.GetElapsedTime(start).Ticks));
        }

        budget.PatternTime += fastest;
        if (matches is null && CostProblem is { } problem)
        {
            throw new SchemaException(problem);
        }

        if (matches is null || budget.PatternTime > SchemaLimits.PatternTimeMax)
        {
            throw new SchemaException(
                $"matching patterns took more than {SchemaLimits.PatternTimeMax.TotalMilliseconds} ms, "
                + $"or too much memory, at the pattern {JsonText.Quote(Source)}");
        }

        return matches.Value;
    }

    /// <summary>False if no text can match both patterns, because they demand different prefixes.</summary>
    public bool MayOverlap(SchemaPattern other)
    {
        var mine = LiteralPrefix();
        var theirs = other.LiteralPrefix();
        return mine.StartsWith(theirs, StringComparison.Ordinal) || theirs.StartsWith(mine, StringComparison.Ordinal);
    }

    private bool? TryMatch(string text)
    {
        try
        {
            return GetEngine().IsMatch(text);
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    private BoundedRegex GetEngine()
    {
        if (_linear is null)
        {
            return _regex;
        }

        return _linear.TryGetTarget(out var linear) ? linear : CreateLinearEngine() ?? _regex;
    }

    private void SwitchEngine(WorkBudget budget)
    {
        if (_switched || budget.EngineSwitchesLeft == 0)
        {
            return;
        }

        budget.EngineSwitchesLeft--;
        CreateLinearEngine();
        _switched = true;
    }

    private BoundedRegex? CreateLinearEngine()
    {
        try
        {
            var linear = new BoundedRegex(_regex.Pattern, RegexOptions.NonBacktracking, SchemaLimits.PatternTimeMax);
            _linear = new(linear);
            return linear;
        }
        catch (NotSupportedException)
        {
            // Lookarounds, backreferences and very large automata need backtracking, which the timeout bounds.
            return null;
        }
    }

    private string LiteralPrefix()
    {
        if (!Source.StartsWith('^') || Source.Contains('|', StringComparison.Ordinal))
        {
            return "";
        }

        var length = Source.Skip(1).TakeWhile(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-').Count();
        var lastIsOptional = length > 0 && Source.ElementAtOrDefault(length + 1) is '?' or '*' or '{';
        return Source.Substring(1, lastIsOptional ? length - 1 : length);
    }
}
