using System.Text;

namespace ClusterLog.Protocol.Filters;

/// <summary>
/// Reads filters, which are conditions on headers as JMS writes them in its selectors, a part of SQL-92.
/// <code>
/// any        all { OR all }
/// all        one { AND one }
/// one        NOT one | ( any ) | name test
/// test       = value | &lt;&gt; value | &lt; value | &lt;= value | &gt; value | &gt;= value | IS [NOT] NULL
///            [NOT] IN ( value { , value } ) | [NOT] BETWEEN value AND value | [NOT] LIKE text [ESCAPE text]
/// </code>
/// </summary>
internal sealed class FilterParser
{
    /// <summary>How many parentheses and NOTs may be around each other: as deep the stack is when a filter is read or used.</summary>
    public const int DepthMax = 32;

    // Those of the language, and those that JMS has besides.
    private static readonly HashSet<string> Keywords = new(StringComparer.OrdinalIgnoreCase)
    {
        "AND", "OR", "NOT", "IN", "BETWEEN", "LIKE", "ESCAPE", "IS", "NULL", "TRUE", "FALSE",
    };

    private readonly string _text;
    private readonly Func<string[], string>? _nameOfPath;
    private FilterToken _token;
    private int _depth;

    private FilterParser(string text, Func<string[], string>? nameOfPath)
    {
        _nameOfPath = nameOfPath;
        _text = text;
        _token = FilterLexer.Next(text, 0);
    }

    /// <summary>Reads a filter.</summary>
    /// <exception cref="FilterException">It breaks a rule; the message says where and which.</exception>
    /// <param name="nameOfPath">
    /// Allows what searches add to the grammar: TRUE, FALSE, numbers of any size, and paths such as <c>a.b[0]</c>. It
    /// returns the header name under which a path's value will be passed. Null for a subscription's filter.
    /// </param>
    public static FilterCondition Parse(string text, Func<string[], string>? nameOfPath = null)
    {
        var parser = new FilterParser(text, nameOfPath);
        var condition = parser.ReadAny();
        return parser._token.Kind == FilterTokenKind.End ? condition : throw parser.Expected("AND, OR or the end");
    }

    private FilterCondition ReadAny()
    {
        List<FilterCondition> terms = [ReadAll()];
        while (TryTake("OR"))
        {
            terms.Add(ReadAll());
        }

        return terms is [var only] ? only : new AnyOf([.. terms]);
    }

    private FilterCondition ReadAll()
    {
        List<FilterCondition> terms = [ReadOne()];
        while (TryTake("AND"))
        {
            terms.Add(ReadOne());
        }

        return terms is [var only] ? only : new AllOf([.. terms]);
    }

    private FilterCondition ReadOne()
    {
        var isNegated = Is("NOT");
        if (!isNegated && !Is("("))
        {
            return ReadTest();
        }

        if (++_depth > DepthMax)
        {
            throw Expected($"at most {DepthMax} levels of parentheses and NOT");
        }

        Take();
        var condition = isNegated ? new Negation(ReadOne()) : ReadAny();
        if (!isNegated)
        {
            Require(")");
        }

        _depth--;
        return condition;
    }

    private FilterCondition ReadTest()
    {
        var isName = _token.Kind == FilterTokenKind.Name || (_token.Kind == FilterTokenKind.Word && !Keywords.Contains(_token.Text));
        var expected = _nameOfPath is null ? "a header name, NOT or '('" : "key, value or a header name";
        var name = isName ? Take().Text : throw Expected(expected);
        if (_nameOfPath is not null)
        {
            name = _nameOfPath(ReadPath(name));
        }

        if (TryTake("IS"))
        {
            var isPresence = TryTake("NOT");
            Require("NULL");
            return isPresence ? new Presence(name) : new Negation(new Presence(name));
        }

        if (TryTake("NOT"))
        {
            return new Negation(ReadRange(name) ?? throw Expected("IN, BETWEEN or LIKE"));
        }

        return ReadRange(name) ?? ReadComparison(name);
    }

    private string[] ReadPath(string first)
    {
        List<string> path = [first];
        while (Is(".") || Is("["))
        {
            if (Take().Text == ".")
            {
                var isName = _token.Kind is FilterTokenKind.Word or FilterTokenKind.Name;
                path.Add(isName ? Take().Text : throw Expected("a field name"));
                continue;
            }

            var isIndex = _token.Kind == FilterTokenKind.Number && _token.Text.All(char.IsAsciiDigit);
            path.Add(isIndex ? Take().Text : throw Expected("an array index"));
            Require("]");
        }

        return [.. path];
    }

    private FilterCondition? ReadRange(string name) =>
        TryTake("IN") ? ReadIn(name)
        : TryTake("BETWEEN") ? ReadBetween(name)
        : TryTake("LIKE") ? ReadLike(name)
        : null;

    private AnyOf ReadIn(string name)
    {
        Require("(");
        List<FilterCondition> values = [new Comparison(name, Comparisons.Equal, ReadValue())];
        while (TryTake(","))
        {
            values.Add(new Comparison(name, Comparisons.Equal, ReadValue()));
        }

        Require(")");
        return new AnyOf([.. values]);
    }

    private AllOf ReadBetween(string name)
    {
        var from = new Comparison(name, Comparisons.Greater | Comparisons.Equal, ReadValue());
        Require("AND");
        return new AllOf([from, new Comparison(name, Comparisons.Less | Comparisons.Equal, ReadValue())]);
    }

    private Likeness ReadLike(string name)
    {
        var pattern = ReadText();
        Rune? escape = null;
        if (TryTake("ESCAPE"))
        {
            var given = ReadText();
            escape = given.Text.EnumerateRunes().ToArray() is [var only]
                ? only
                : throw Expected("a single escape character", given);
        }

        return new Likeness(
            name,
            Likeness.ReadPattern(pattern.Text, escape)
                ?? throw Expected("a pattern that does not end in its escape character", pattern));
    }

    private Comparison ReadComparison(string name)
    {
        var accepted = _token is not { Kind: FilterTokenKind.Sign, Text: var sign } ? Comparisons.None : sign switch
        {
            "=" => Comparisons.Equal,
            "<>" => Comparisons.Less | Comparisons.Greater,
            "<" => Comparisons.Less,
            "<=" => Comparisons.Less | Comparisons.Equal,
            ">" => Comparisons.Greater,
            ">=" => Comparisons.Greater | Comparisons.Equal,
            _ => Comparisons.None,
        };
        if (accepted == Comparisons.None)
        {
            throw Expected(_token.Text is "-" or "." or ":"
                ? "double quotes around a name with characters other than letters, digits, _ and $"
                : "=, <>, <, <=, >, >=, IN, BETWEEN, LIKE or IS");
        }

        Take();
        return new Comparison(name, accepted, ReadValue());
    }

    private FilterValue ReadValue()
    {
        if (_nameOfPath is not null && (Is("TRUE") || Is("FALSE")))
        {
            return new FilterValue(Encoding.UTF8.GetBytes(Take().Text.ToLowerInvariant()));
        }

        if (_token.Kind == FilterTokenKind.Text)
        {
            return new FilterValue(Encoding.UTF8.GetBytes(Take().Text));
        }

        if (_token.Kind == FilterTokenKind.Number && ParseNumber(_token.Text) is { } number)
        {
            Take();
            return number;
        }

        throw Expected("a string in single quotes or a number");
    }

    private FilterValue? ParseNumber(string text)
    {
        if (_nameOfPath is null)
        {
            return FilterValue.TryParse(text, out var number) ? number : null;
        }

        return ExactNumber.Parse(Encoding.UTF8.GetBytes(text)) is { } exact ? new FilterValue(exact) : null;
    }

    private FilterToken ReadText() => _token.Kind == FilterTokenKind.Text
        ? Take()
        : throw Expected("a string in single quotes");

    private FilterToken Take()
    {
        var taken = _token;
        _token = FilterLexer.Next(_text, taken.End);
        return taken;
    }

    private bool Is(string wordOrSign) =>
        _token.Kind is FilterTokenKind.Word or FilterTokenKind.Sign
        && _token.Text.Equals(wordOrSign, StringComparison.OrdinalIgnoreCase);

    private bool TryTake(string wordOrSign)
    {
        var isIt = Is(wordOrSign);
        if (isIt)
        {
            Take();
        }

        return isIt;
    }

    private void Require(string wordOrSign)
    {
        if (!TryTake(wordOrSign))
        {
            throw Expected(char.IsLetter(wordOrSign[0]) ? wordOrSign : $"'{wordOrSign}'");
        }
    }

    private FilterException Expected(string what) => Expected(what, _token);

    private FilterException Expected(string what, FilterToken found) => FilterException.At(
        SubscriptionSetting.Filter, found.At, what, found.Kind == FilterTokenKind.End ? "the end" : _text[found.At..found.End]);
}
