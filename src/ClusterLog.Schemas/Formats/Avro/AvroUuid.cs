namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>The logical type <c>uuid</c> on a fixed type. On a string, it needs no conversion.</summary>
internal sealed record AvroUuid : AvroLogicalType
{
    public const int Size = 16;

    public static string Format(ReadOnlySpan<byte> bytes) => new Guid(bytes, bigEndian: true).ToString();

    public static byte[]? Parse(string text) =>
        Guid.TryParseExact(text, "D", out var uuid) ? uuid.ToByteArray(bigEndian: true) : null;

    public override string ToString() => "uuid";
}
