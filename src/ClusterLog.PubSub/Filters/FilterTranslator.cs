using System.Text;
using ClusterLog.Client.Records;
using ClusterLog.Gateways.Messages;
using ClusterLog.PubSub.Wire;

namespace ClusterLog.PubSub.Filters;

/// <summary>
/// Translates a Pub/Sub filter into a native one. The length limit bounds the recursion.
/// <code>
/// expression  term { AND term } | term { OR term }
/// term        NOT term | - term | ( expression ) | test
/// test        attributes:KEY | attributes.KEY = STRING | attributes.KEY != STRING | hasPrefix(attributes.KEY, STRING)
/// </code>
/// </summary>
/// <remarks>
/// In a native filter, a test of a missing header is unknown, and so is its negation. At Google the negation is true.
/// So negations are moved down to the tests, which then ask for the header. Under AND and OR, unknown acts as false.
/// </remarks>
internal sealed class FilterTranslator
{
    private readonly FilterScanner _scanner;
    private readonly string _projectPrefix;

    private FilterTranslator(string filter, string projectPrefix) =>
        (_scanner, _projectPrefix) = (new(filter), projectPrefix);

    /// <summary>Returns the empty text for an empty filter.</summary>
    /// <param name="projectPrefix">Starts the stored names of the subscription's project.</param>
    /// <exception cref="Grpc.Core.RpcException">INVALID_ARGUMENT.</exception>
    public static string Translate(string filter, string projectPrefix)
    {
        if (Encoding.UTF8.GetByteCount(filter) > PubSubLimits.FilterBytesMax)
        {
            throw Statuses.Invalid($"A filter expression can have at most {PubSubLimits.FilterBytesMax} bytes.");
        }

        var translator = new FilterTranslator(filter, projectPrefix);
        var native = translator._scanner.IsAtEnd ? "" : translator.ReadExpression(isNegated: false);
        return translator._scanner.IsAtEnd
            ? native
            : throw translator._scanner.Expected("the end, or parentheses where AND and OR are mixed");
    }

    private static string Quote(string text, string quote) =>
        quote + text.Replace(quote, quote + quote, StringComparison.Ordinal) + quote;

    private static string Compare(string header, string test, string opposite, string operand, bool isNegated) =>
        isNegated ? $"({header} IS NULL OR {header} {opposite} {operand})" : $"{header} {test} {operand}";

    /// <summary>The attributes of a dead letter are made from other headers when it is delivered.</summary>
    private static string HeaderOf(string key) => Quote(
        key switch
        {
            PubSubView.LetterPrefix + "DeliveryCount" => PubSubView.FailuresHeader,
            _ when key.StartsWith(PubSubView.LetterPrefix, StringComparison.Ordinal) => LetterHeaders.Subscription,
            _ => key,
        },
        "\"");

    private string ReadExpression(bool isNegated)
    {
        List<string> terms = [ReadTerm(isNegated)];
        var word = _scanner.TryTake("AND") ? "AND" : _scanner.TryTake("OR") ? "OR" : null;
        if (word is null)
        {
            return terms[0];
        }

        do
        {
            terms.Add(ReadTerm(isNegated));
        }
        while (_scanner.TryTake(word));

        return $"({string.Join((word == "AND") != isNegated ? " AND " : " OR ", terms)})";
    }

    private string ReadTerm(bool isNegated)
    {
        if (_scanner.TryTake("NOT") || _scanner.TryTake("-"))
        {
            return ReadTerm(!isNegated);
        }

        if (!_scanner.TryTake("("))
        {
            return _scanner.TryTake("hasPrefix") ? ReadPrefixTest(isNegated) : ReadAttributeTest(isNegated);
        }

        var inner = ReadExpression(isNegated);
        _scanner.Take(")");
        return inner;
    }

    private string ReadPrefixTest(bool isNegated)
    {
        _scanner.Take("(");
        _scanner.Take("attributes");
        _scanner.Take(".");
        var key = _scanner.ReadKey();
        _scanner.Take(",");
        var prefix = string.Concat(ReadValue(key).Select(static c => c is '%' or '_' or '!' ? $"!{c}" : $"{c}"));
        _scanner.Take(")");
        return Compare(HeaderOf(key), "LIKE", "NOT LIKE", $"{Quote(prefix + "%", "'")} ESCAPE '!'", isNegated);
    }

    private string ReadAttributeTest(bool isNegated)
    {
        _scanner.Take("attributes");
        if (_scanner.TryTake(":"))
        {
            return HeaderOf(_scanner.ReadKey()) + (isNegated ? " IS NULL" : " IS NOT NULL");
        }

        _scanner.Take(".");
        var key = _scanner.ReadKey();
        var isUnequal = _scanner.TryTake("!=");
        if (!isUnequal)
        {
            _scanner.Take("=");
        }

        return Compare(HeaderOf(key), "=", "<>", Quote(ReadValue(key), "'"), isNegated != isUnequal);
    }

    private string ReadValue(string key) => key switch
    {
        PubSubView.LetterPrefix + "Subscription" => _projectPrefix + _scanner.ReadString(),
        PubSubView.LetterPrefix + "SubscriptionProject" or PubSubView.LetterPrefix + "TopicPublishTime" =>
            throw Statuses.Unimplemented($"A filter can test only whether the attribute {key} exists."),
        _ => _scanner.ReadString(),
    };
}
