using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;
using Operand = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Client.Administration;

/// <summary>A search condition: a subscription's filter that can also read keys and values. Immutable.</summary>
internal sealed class RecordPredicate
{
    private readonly List<(string Name, Func<DecodedRecord, ReadOnlyMemory<byte>?> Read)> _fields = [];
    private readonly FilterCondition _condition;

    /// <exception cref="FormatException">The text is invalid; the message says where.</exception>
    public RecordPredicate(string text)
    {
        RecordFilter.CheckLength(SubscriptionSetting.Filter, text);
        _condition = FilterParser.Parse(ForeignSyntax.ToSqlOperators(text), AddField);
    }

    /// <exception cref="ClusterLogException">A schema is unavailable, so a match could be missed.</exception>
    public bool Matches(DecodedRecord record)
    {
        var operands = new Operand[_fields.Count];
        for (var i = 0; i < operands.Length; i++)
        {
            operands[i] = new(_fields[i].Name, _fields[i].Read(record));
        }

        return _condition.Evaluate(operands) == true;
    }

    private string AddField(string[] path)
    {
        var name = string.Join('\0', path);
        if (!_fields.Exists(one => one.Name == name))
        {
            _fields.Add((name, ReaderOf(path)));
        }

        return name;
    }

    private static Func<DecodedRecord, ReadOnlyMemory<byte>?> ReaderOf(string[] path)
    {
        var field = new JsonField(path[1..]);
        return path[0].ToLowerInvariant() switch
        {
            "key" => one => Read(field, one.Record.Key, one.Key),
            "value" => one => Read(field, one.Record.Value, one.Value),
            _ when path.Length == 1 => ReaderOfHeader(path[0]),
            "header" or "headers" => ReaderOfHeader(string.Join('.', path[1..])),
            _ => throw new FilterException(
                $"filter must start a path with key, value or header; found {PrintableText.Shorten(path[0])}"),
        };
    }

    private static Func<DecodedRecord, ReadOnlyMemory<byte>?> ReaderOfHeader(string name) =>
        one => one.Record.Headers.LastOrDefault(header => header.Name == name).Value;

    private static ReadOnlyMemory<byte>? Read(JsonField field, ReadOnlyMemory<byte>? stored, ConvertedPayload? decoded)
    {
        if (decoded?.Error == ErrorCode.None)
        {
            return field.Read(decoded.Data);
        }

        // Other failures are the record's own: its bytes may only look as if they had a schema id.
        if (decoded is not null && (decoded.Error == ErrorCode.AccessDenied || ErrorCodes.IsTransient(decoded.Error)))
        {
            throw new ClusterLogException(decoded.Error, $"The search cannot decode a record. {decoded.Message}");
        }

        return stored is { } bytes ? field.Read(bytes) : null;
    }
}
