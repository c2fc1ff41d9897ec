using System.Collections.Concurrent;
using System.Diagnostics;

namespace ClusterLog.Protocol.Patterns;

/// <summary>
/// Matches in linear time and bounded memory, as RE2 does: it caches the steps of a <see cref="RegexAutomaton"/>, and
/// empties the cache when that is full. Thread safe.
/// </summary>
/// <remarks>
/// .NET's own non-backtracking engine has no such bound. It takes hundreds of megabytes to match <c>(.*a.{25})+c</c>,
/// or to compile 800 different letters, whatever its timeout.
/// </remarks>
internal sealed class LinearMatcher(RegexAutomaton automaton)
{
    private const int CacheBytesMax = 2 << 20;
    private const int StepBytes = 400;
    private const int TransitionBytes = 64;

    private static readonly Step Matched = new("", RegexAutomaton.Edge);

    private readonly Step _start = new("", RegexAutomaton.Edge);

    // Also the lock for the automaton, and for every change to the cache.
    private readonly Dictionary<(string States, int Previous), Step> _steps = [];
    private int _cacheBytes;

    /// <summary>Returns null if the time runs out.</summary>
    public bool? IsMatch(string text, TimeSpan timeMax)
    {
        var started = Stopwatch.GetTimestamp();
        var step = _start;
        for (var position = 0; position <= text.Length && step != Matched; position++)
        {
            var symbol = text.AsSpan(position) switch
            {
                [] => RegexAutomaton.Edge,
                ['\n'] => RegexAutomaton.FinalLineFeed,
                [var first, ..] => first,
            };
            if (!step.Next.TryGetValue(symbol, out var next))
            {
                if (Stopwatch.GetElapsedTime(started) > timeMax)
                {
                    return null;
                }

                lock (_steps)
                {
                    next = FindNext(step, symbol);
                    step.Next[symbol] = next;
                }
            }

            step = next;
        }

        return step == Matched;
    }

    private Step FindNext(Step step, int symbol)
    {
        _cacheBytes += TransitionBytes;
        if (_cacheBytes > CacheBytesMax)
        {
            foreach (var cached in _steps.Values.Append(_start))
            {
                cached.Next.Clear();
            }

            _steps.Clear();
            _cacheBytes = 0;
        }

        var states = automaton.Advance(step.States, step.Previous, symbol);
        if (states is null)
        {
            return Matched;
        }

        var previous = RegexAutomaton.Simplify(symbol);
        if (!_steps.TryGetValue((states, previous), out var next))
        {
            next = new(states, previous);
            _steps.Add((states, previous), next);
            _cacheBytes += StepBytes + (states.Length * sizeof(char));
        }

        return next;
    }

    /// <summary>A state of the deterministic automaton.</summary>
    private sealed class Step(string states, int previous)
    {
        public string States => states;

        public int Previous => previous;

        public ConcurrentDictionary<int, Step> Next { get; } = new(concurrencyLevel: 1, capacity: 3);
    }
}
