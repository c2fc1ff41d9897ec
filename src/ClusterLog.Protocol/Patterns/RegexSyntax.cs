using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace ClusterLog.Protocol.Patterns;

/// <summary>Reads the structure of a pattern that .NET has accepted. It does not recurse.</summary>
internal sealed partial class RegexSyntax
{
    private const RegexOptions Grammar =
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.Singleline;

    private const string Character = @"(?> \\ (x.. | u.... | c. | [0-7]{1,3} | [pP]\{[^}]*\} | .) | . )";
    private const string Member = $@"(?> (?=\\[dDsSwWpP-]) {Character} | {Character} (- (?![\[\]]) {Character})? )";
    private const string Name = @"([0-9]+ | (?![0-9]) [\w\u200C\u200D]+)";

    private readonly string _pattern;
    private readonly HashSet<int> _groupNumbers;
    private readonly Stack<RegexNode> _open = new();

    // The positions of the question marks that make a loop lazy whose body may be empty.
    private readonly List<int> _lazyMarks = [];
    private bool _hasMarkInAtomicGroup;
    private bool _hasMarkInLookaround;
    private bool _usesCaptures;
    private RegexOptions _options;
    private int _position;

    public RegexSyntax(Regex regex)
    {
        _pattern = regex.ToString();
        _options = regex.Options;
        _groupNumbers = [.. regex.GetGroupNumbers()];
        Open(RegexKind.Group);
        for (SkipComments(); _position < _pattern.Length; SkipComments())
        {
            ReadToken();
        }

        Root = Close();
    }

    public RegexNode Root { get; }

    private List<RegexNode> Sequence => _open.Peek().Branches[^1];

    /// <summary>
    /// .NET's backtracking engine can repeat a lazy loop whose body matches nothing until memory runs out. This makes
    /// such loops greedy, which does not change whether a text matches.
    /// </summary>
    /// <returns>Null if that might change the result after all.</returns>
    public string? WithoutEmptyLazyLoops()
    {
        // Atomic groups keep their first match. So do lookarounds, which matters if their captures are used.
        if (_hasMarkInAtomicGroup || (_hasMarkInLookaround && _usesCaptures))
        {
            return null;
        }

        var greedy = new StringBuilder(_pattern);
        foreach (var mark in Enumerable.Reverse(_lazyMarks))
        {
            greedy.Remove(mark, 1);
        }

        return greedy.ToString();
    }

    private void SkipComments()
    {
        var comments = _options.HasFlag(RegexOptions.IgnorePatternWhitespace) ? CommentsAndSpaces() : Comments();
        _position += comments.Match(_pattern, _position).Length;
    }

    private void ReadToken()
    {
        var token = Token().Match(_pattern, _position);
        if (token.Groups["number"].Success && !_groupNumbers.Contains(Number(token.Groups["number"])))
        {
            token = OctalEscape().Match(_pattern, _position);
        }

        _position += token.Length;
        var kind = KindOf(token);
        _usesCaptures |= kind is RegexKind.Backreference or RegexKind.Conditional;
        if (token.Value == "|")
        {
            _open.Peek().Branches.Add([]);
        }
        else if (token.Value == ")")
        {
            var group = Close();
            Sequence.Add(group);
        }
        else if (token.Value[0] == '(')
        {
            // Flags that stand alone, as in (?i), apply to the rest of the enclosing group.
            if (token.Value[^1] != ')')
            {
                Open(kind);
            }

            SetFlags(token.Groups["flags"].Value);
        }
        else if (kind == RegexKind.Loop)
        {
            Sequence[^1] = ReadLoop(Sequence[^1], token);
        }
        else
        {
            var mayBeEmpty = kind != RegexKind.Character;
            var cost = new RegexCost(mayBeEmpty ? 1 : 0, 0);
            Sequence.Add(new(kind, token.Index, _options) { Text = token.Value, MayBeEmpty = mayBeEmpty, Cost = cost });
        }
    }

    private void Open(RegexKind kind) => _open.Push(new(kind, _position, _options) { Branches = [[]] });

    private RegexNode Close()
    {
        var group = _open.Pop();
        _options = group.Options;
        var looksAround = group.Kind is RegexKind.Lookaround or RegexKind.Conditional;
        var hasMark = _lazyMarks.Count > 0 && _lazyMarks[^1] > group.Start;
        _hasMarkInAtomicGroup |= hasMark && group.Kind == RegexKind.AtomicGroup;
        _hasMarkInLookaround |= hasMark && looksAround;
        group.MayBeEmpty = looksAround || group.Branches.Exists(branch => branch.TrueForAll(node => node.MayBeEmpty));
        group.Cost = new(1, 0);
        foreach (var node in group.Branches.SelectMany(branch => branch))
        {
            group.Cost = group.Cost.Then(node.Cost);
        }

        return group;
    }

    private void SetFlags(string flags)
    {
        var turnsOn = true;
        foreach (var flag in flags)
        {
            if (flag is '+' or '-')
            {
                turnsOn = flag == '+';
            }

            var option = char.ToLowerInvariant(flag) switch
            {
                'i' => RegexOptions.IgnoreCase,
                'm' => RegexOptions.Multiline,
                's' => RegexOptions.Singleline,
                'x' => RegexOptions.IgnorePatternWhitespace,
                _ => RegexOptions.None,
            };
            _options = turnsOn ? _options | option : _options & ~option;
        }
    }

    private RegexNode ReadLoop(RegexNode body, Match quantifier)
    {
        var (min, max) = quantifier.Value switch
        {
            "?" => (0, 1),
            "*" => (0, RegexNode.Unlimited),
            "+" => (1, RegexNode.Unlimited),
            [.., ',', '}'] => (Number(quantifier.Groups["min"]), RegexNode.Unlimited),
            _ => (Number(quantifier.Groups["min"]), Number(quantifier.Groups["max"])),
        };
        var hasOptionalRepeats = max > Math.Max(min, 1);
        SkipComments();
        if (_position < _pattern.Length && _pattern[_position] == '?')
        {
            if (body.MayBeEmpty && hasOptionalRepeats)
            {
                _lazyMarks.Add(_position);
            }

            _position++;
        }

        return new(RegexKind.Loop, body.Start, _options)
        {
            Body = body,
            Min = min,
            Max = max,
            MayBeEmpty = min == 0 || body.MayBeEmpty,
            Cost = body.Cost.Repeat(min, hasOptionalRepeats),
        };
    }

    private static RegexKind KindOf(Match token) =>
        Enum.GetValues<RegexKind>().FirstOrDefault(kind => token.Groups[kind.ToString()].Success, RegexKind.Character);

    private static int Number(Group digits) => int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    /// <summary>The capitalized groups are the kinds. A class may subtract others, as in <c>[a-z-[q]]</c>.</summary>
    [GeneratedRegex(
        $$"""
        \G( (?<Lookaround> \(\? <? [=!] )
        | (?<AtomicGroup> \(\?> )
        | (?<Conditional> \(\? ( (?=\() | [<'] {{Name}}? - {{Name}} [>'] ) )
        | (?<Group> \( ( \? [<'] {{Name}} [>'] | \? (?<flags>[a-zA-Z+-]*) [:)] )? )
        | (?<Loop> [?*+] | \{ (?<min>(?<max>[0-9]+)) (, (?<max>[0-9]*))? \} )
        | (?<Anchor> [$^] | \\[bBAzZG] )
        | (?<Backreference> \\ ( (?<number>[1-9][0-9]*) | k?<{{Name}}> | k?'{{Name}}' ) )
        | (?=\[) (?<class> -? \[ (?> \^? {{Member}} ((?! \] | -\[ ) {{Member}})* ) )+ (?<-class> \] )+
        | {{Character}} )
        """,
        Grammar)]
    private static partial Regex Token();

    [GeneratedRegex(@"\G\\[0-7]{1,3}")]
    private static partial Regex OctalEscape();

    [GeneratedRegex(@"\G(?:\(\?#[^)]*\))*")]
    private static partial Regex Comments();

    [GeneratedRegex(@"\G(?:\(\?#[^)]*\)|[ \t\n\f\r]|#[^\n]*)*")]
    private static partial Regex CommentsAndSpaces();
}
