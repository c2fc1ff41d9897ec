using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Generators.Tests.Records;

internal enum Color
{
    Red = 1,
}

internal readonly record struct Position(ulong Value);

internal readonly record struct Pair(int First, int Second);

[WireRecord]
internal sealed partial record Shapes(
    Position At,
    [WireField(Inline = true)] Pair Pair,
    ImmutableArray<ImmutableArray<int>> Nested,
    IReadOnlyList<(string Name, long? Size)> Tuples,
    IReadOnlyList<KeyValuePair<string, Limited>> Pairs,
    byte[] Bytes,
    Limited? Maybe);

[WireRecord(Exact = true)]
internal readonly partial record struct Limited(
    [WireField(Min = 1, Max = 9)] int Number, [WireField(Defined = true, As = typeof(byte))] Color Color)
{
    private void Validate(ref WireReader reader)
    {
        if (Number == 5)
        {
            reader.Fail("any number but 5", "5");
        }
    }
}

[WireRecord]
internal sealed partial record Tail(int Id, [WireOptional] int Epoch = -1)
{
    [WireOptional]
    public string Rack { get; init; } = string.Empty;

    [WireOptional(WithPrevious = true)]
    public bool IsDraining { get; init; }

    [WireOptional(IfNull = NullField.WriteNil)]
    public long? Limit { get; init; }

    [WireOptional]
    public int? Last { get; init; }

    [WireIgnore]
    public int Local { get; init; }
}

[WireRecord]
internal sealed partial record Relative(
    long First, [WireCodec(typeof(Relative), Read = "ReadEnd", Write = "WriteEnd")] long End)
{
    private static long ReadEnd(ref WireReader reader, long first) => first + reader.ReadInt64();

    private static void WriteEnd(ref WireWriter writer, long end, long first) => writer.Write(end - first);
}

[WireRecord]
internal sealed partial record Flat([WireField(Inline = true)] IReadOnlyList<Pair> Pairs);
