using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace ClusterLog.Protocol.Patterns;

/// <summary>
/// The nondeterministic automaton of a pattern, by Thompson's construction. States are numbered with characters, so
/// that a string can hold a set of them. Not thread safe.
/// </summary>
internal sealed partial class RegexAutomaton
{
    /// <summary>The symbol before the first character and after the last.</summary>
    public const int Edge = -1;

    /// <summary>The symbol for a line feed that ends the text, before which <c>$</c> matches too.</summary>
    public const int FinalLineFeed = 0x10000 + '\n';

    /// <summary>The most parts of a pattern, with counted loops written out. A part adds at most one state.</summary>
    private const int PartsMax = 60_000;
    private const char Accepting = '\0';

    private readonly List<State> _states = [default];
    private readonly Dictionary<(string Text, RegexOptions Options), Regex> _classes = [];
    private readonly char _start;
    private readonly bool[] _visited;
    private int _parts;

    /// <exception cref="NotSupportedException">The pattern needs backtracking, or is too large.</exception>
    public RegexAutomaton(RegexNode root)
    {
        _start = Compile(root, Accepting);
        _visited = new bool[_states.Count];
    }

    /// <summary>Reduces the previous character to what anchors need to know about it.</summary>
    public static int Simplify(int previous)
    {
        if (previous is '\n' or FinalLineFeed)
        {
            return '\n';
        }

        return IsWord(previous) ? 'a' : ' ';
    }

    /// <summary>Returns the states after a symbol, or null if a match ends before it.</summary>
    public string? Advance(string states, int previous, int symbol)
    {
        Array.Clear(_visited);
        var reached = new List<char>();
        var pending = new Stack<char>(states);

        // A match can start at any position.
        pending.Push(_start);
        while (pending.TryPop(out var number))
        {
            if (number == Accepting)
            {
                return null;
            }

            if (_visited[number])
            {
                continue;
            }

            _visited[number] = true;
            var state = _states[number];
            if (state.Alternative is { } alternative)
            {
                pending.Push(state.Next);
                pending.Push(alternative);
            }
            else if (state.Anchor is not null && Holds(state.Anchor, previous, symbol))
            {
                pending.Push(state.Next);
            }
            else if (state.Class is not null && symbol != Edge && state.Class.IsMatch([(char)symbol]))
            {
                reached.Add(state.Next);
            }
        }

        reached.Sort();
        return new([.. reached]);
    }

    private static bool Holds(RegexNode anchor, int previous, int symbol)
    {
        var isMultiline = anchor.Options.HasFlag(RegexOptions.Multiline);
        return anchor.Text switch
        {
            "^" when isMultiline => previous is Edge or '\n',
            "$" when isMultiline => symbol is Edge or FinalLineFeed or '\n',
            "^" or @"\A" or @"\G" => previous == Edge,
            "$" or @"\Z" => symbol is Edge or FinalLineFeed,
            @"\z" => symbol == Edge,
            @"\b" => IsWord(previous) != IsWord(symbol),
            _ => IsWord(previous) == IsWord(symbol),
        };
    }

    private static bool IsWord(int symbol) => symbol != Edge && WordBoundary().IsMatch([(char)symbol]);

    /// <summary>Returns the state that matches the node and then continues at <paramref name="next"/>.</summary>
    private char Compile(RegexNode node, char next) => node.Kind switch
    {
        RegexKind.Character => Add(new(next, Class: ClassOf(node))),
        RegexKind.Anchor => Add(new(next, Anchor: node)),
        RegexKind.Group => CompileGroup(node, next),
        RegexKind.Loop => CompileLoop(node, next),
        _ => throw new NotSupportedException($"The pattern needs backtracking ({node.Kind})."),
    };

    private char CompileGroup(RegexNode group, char next)
    {
        CountPart();
        var start = next;
        for (var index = 0; index < group.Branches.Count; index++)
        {
            var first = next;
            foreach (var node in Enumerable.Reverse(group.Branches[index]))
            {
                first = Compile(node, first);
            }

            start = index == 0 ? first : Add(new(first, Alternative: start));
        }

        return start;
    }

    private char CompileLoop(RegexNode loop, char next)
    {
        CountPart();
        var start = next;
        var required = loop.Min;
        if (loop.Max == RegexNode.Unlimited)
        {
            var choice = Add(default);
            var body = Compile(loop.Body!, choice);
            _states[choice] = new(body, Alternative: next);
            start = required > 0 ? body : choice;
            required--;
        }
        else
        {
            for (var count = loop.Min; count < loop.Max; count++)
            {
                start = Add(new(Compile(loop.Body!, start), Alternative: next));
            }
        }

        for (; required > 0; required--)
        {
            start = Compile(loop.Body!, start);
        }

        return start;
    }

    /// <summary>.NET tests single characters, so escapes, classes and case mean the same in both engines.</summary>
    private Regex ClassOf(RegexNode node)
    {
        if (!_classes.TryGetValue((node.Text, node.Options), out var regex))
        {
            regex = new(node.Text, node.Options);
            _classes.Add((node.Text, node.Options), regex);
        }

        return regex;
    }

    private char Add(State state)
    {
        CountPart();
        _states.Add(state);
        return (char)(_states.Count - 1);
    }

    private void CountPart()
    {
        if (++_parts > PartsMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw new NotSupportedException("The pattern is too large to match without backtracking.");
        }
    }

    [GeneratedRegex(@"\b")]
    private static partial Regex WordBoundary();

    /// <summary>Has exactly one of an alternative, a class to consume, and an anchor to check.</summary>
    private readonly record struct State(
        char Next, char? Alternative = null, Regex? Class = null, RegexNode? Anchor = null);
}
