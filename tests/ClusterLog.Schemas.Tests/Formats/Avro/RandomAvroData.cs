using System.Numerics;
using Avro;
using Avro.Generic;
using Avro.IO;

namespace ClusterLog.Schemas.Tests.Formats.Avro;

/// <summary>Writes random values with Apache.Avro.</summary>
internal sealed class RandomAvroData(Random random)
{
    private static readonly string[] Texts = ["", "a", "null", "map", "int", "NaN", "1.5", "1970-01-01", "é😀\"\n"];

    public byte[] Write(Schema schema)
    {
        using var stream = new MemoryStream();
        new GenericDatumWriter<object?>(schema).Write(Value(schema, 0), new BinaryEncoder(stream));
        return stream.ToArray();
    }

    private object? Value(Schema schema, int depth) => schema switch
    {
        RecordSchema record => Record(record, depth + 1),
        UnionSchema union => Value(union[depth > 8 ? 0 : random.Next(union.Count)], depth),
        EnumSchema symbols => new GenericEnum(symbols, symbols[random.Next(symbols.Count)]),
        FixedSchema bytes => new GenericFixed(bytes, Bytes(bytes.Size)),
        ArraySchema array => Some().Select(_ => Value(array.ItemSchema, depth + 1)).ToArray(),
        MapSchema map => Some().Select(_ => Text()).Distinct()
            .ToDictionary(key => key, _ => Value(map.ValueSchema, depth + 1)),
        { Tag: Schema.Type.Boolean } => random.Next(2) == 0,
        { Tag: Schema.Type.Int } => (int)Bits() >> random.Next(32),
        { Tag: Schema.Type.Long } => Bits() >> random.Next(64),
        { Tag: Schema.Type.Float } => BitConverter.Int32BitsToSingle((int)Bits() >> random.Next(12)),
        { Tag: Schema.Type.Double } => BitConverter.Int64BitsToDouble(Bits() >> random.Next(14)),
        { Tag: Schema.Type.Bytes } => WithoutPadding(Bytes(random.Next(4))),
        { Tag: Schema.Type.String } => Text(),
        _ => null,
    };

    private GenericRecord Record(RecordSchema schema, int depth)
    {
        var record = new GenericRecord(schema);
        schema.Fields.ForEach(field => record.Add(field.Name, Value(field.Schema, depth)));
        return record;
    }

    private IEnumerable<int> Some() => Enumerable.Range(0, random.Next(3));

    private string Text() => Texts[random.Next(Texts.Length)];

    private long Bits() => random.NextInt64(long.MinValue, long.MaxValue);

    // They may stand for a decimal, which loses its padding when it is decoded.
    private static byte[] WithoutPadding(byte[] bytes) =>
        bytes.Length == 0 ? bytes : new BigInteger(bytes, isBigEndian: true).ToByteArray(isBigEndian: true);

    private byte[] Bytes(int count) => random.GetItems<byte>([0, 1, 0x2E, 0x31, 0x7F, 0x80, 0xFF], count);
}
