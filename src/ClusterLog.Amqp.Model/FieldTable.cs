namespace ClusterLog.Amqp.Model;

/// <summary>Named values in wire order. Of duplicate names the first counts.</summary>
#if NET9_0_OR_GREATER
internal sealed class FieldTable : OrderedDictionary<string, Field>
#else
// ClusterLog.Client.Provisioning compiles this file for .NET 8 too. It does not depend on the order.
internal sealed class FieldTable : Dictionary<string, Field>
#endif
{
    public static FieldTable Decode(ReadOnlyMemory<byte> bytes)
    {
        var table = new FieldTable();
        for (var reader = new FieldReader(bytes); !reader.IsEmpty;)
        {
            table.TryAdd(reader.Text(), reader.Value());
        }

        return table;
    }

    /// <summary>A missing field has no type, so all its accessors return null.</summary>
    public Field Find(string name) => TryGetValue(name, out var value) ? value : default;

    /// <summary>As in RabbitMQ, a string equals a byte array with the same bytes.</summary>
    public bool Has(string name, char type, ReadOnlyMemory<byte> value) =>
        TryGetValue(name, out var found) && type switch
        {
            'V' => true,
            'S' or 'x' => found.Type is 'S' or 'x' && found.Bytes.Span.SequenceEqual(value.Span),
            _ => new Field(type, value).IsEquivalentTo(found),
        };

    /// <summary>Without the length prefix.</summary>
    public ReadOnlyMemory<byte> Encode() => new FrameWriter().Table(this).Written[4..];

    /// <summary>Equivalent tables give equal bytes.</summary>
    public ReadOnlyMemory<byte> EncodeCanonical() => this.OrderBy(static pair => pair.Key, StringComparer.Ordinal)
        .Aggregate(new FrameWriter(), static (writer, pair) => writer.Text(pair.Key).Value(pair.Value.Integer is { } value ? Field.Of(value) : pair.Value))
        .Written;
}
