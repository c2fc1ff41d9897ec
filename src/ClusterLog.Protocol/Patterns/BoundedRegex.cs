using System.Text.RegularExpressions;

namespace ClusterLog.Protocol.Patterns;

/// <summary>The matcher for every regular expression from a user. It bounds time and memory. Thread safe.</summary>
internal sealed class BoundedRegex
{
    /// <summary>The limit on a match's <see cref="RegexCost"/>. A frame takes about 50 bytes.</summary>
    public const int FramesMax = 1_000_000;

    private readonly RegexCost _cost;
    private readonly LinearMatcher? _linear;
    private Regex _regex;

    /// <param name="pattern">In .NET's syntax.</param>
    /// <param name="options"><c>NonBacktracking</c> selects <see cref="LinearMatcher"/>.</param>
    /// <exception cref="RegexParseException">The pattern is invalid.</exception>
    /// <exception cref="NotSupportedException">It needs backtracking, and the options exclude that.</exception>
    public BoundedRegex(string pattern, RegexOptions options, TimeSpan timeMax)
    {
        _regex = new(pattern, (options & ~RegexOptions.NonBacktracking) | RegexOptions.CultureInvariant, timeMax);
        var syntax = new RegexSyntax(_regex);
        if (options.HasFlag(RegexOptions.NonBacktracking))
        {
            _linear = new(new RegexAutomaton(syntax.Root));
            return;
        }

        var safe = syntax.WithoutEmptyLazyLoops();
        _cost = safe is null ? new(double.PositiveInfinity, 0) : syntax.Root.Cost;
        if (safe is not null && safe != pattern)
        {
            _regex = new(safe, _regex.Options, timeMax);
        }
    }

    public string Pattern => _regex.ToString();

    /// <summary>Whether a text of this length can be matched within the memory limit.</summary>
    public bool CanMatch(int textLength) => _cost.FramesFor(textLength) <= FramesMax;

    /// <exception cref="RegexMatchTimeoutException">The match needs too much time or memory.</exception>
    public bool IsMatch(string text)
    {
        if (_linear is not null)
        {
            return _linear.IsMatch(text, _regex.MatchTimeout) ?? throw TooCostly();
        }

        return CanMatch(text.Length) ? Backtrack(text) : throw TooCostly();
    }

    /// <summary>As <see cref="IsMatch"/>, for a list whose matches share the time limit from the first on.</summary>
    public Func<string, bool> StartList(TimeProvider time)
    {
        long? started = null;
        return text =>
        {
            started ??= time.GetTimestamp();
            return time.GetElapsedTime(started.Value) < _regex.MatchTimeout ? IsMatch(text) : throw TooCostly();
        };
    }

    private bool Backtrack(string text)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            return _regex.IsMatch(text);
        }
        finally
        {
            // A Regex keeps its stacks for the next match. Thousands of stored patterns must not keep large ones.
            var keptBytesMax = 16_384 + (128 * Pattern.Length);
            if (GC.GetAllocatedBytesForCurrentThread() - before > keptBytesMax)
            {
                _regex = new(Pattern, _regex.Options, _regex.MatchTimeout);
            }
        }
    }

    private RegexMatchTimeoutException TooCostly() => new("", Pattern, _regex.MatchTimeout);
}
