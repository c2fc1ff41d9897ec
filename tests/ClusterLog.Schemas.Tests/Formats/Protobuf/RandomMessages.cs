using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;

namespace ClusterLog.Schemas.Tests.Formats.Protobuf;

/// <summary>Fills Google.Protobuf's generated messages with random values.</summary>
internal static class RandomMessages
{
    /// <summary>The ordinary message that is put into an Any.</summary>
    public static readonly MessageDescriptor Packed = UninterpretedOption.Types.NamePart.Descriptor;

    public static IMessage Create(MessageDescriptor type, Random random, int depth = 0) => type.Name switch
    {
        "Any" => Any.Pack(Create(random.Next(2) == 0 ? Duration.Descriptor : Packed, random)),
        "Duration" => Duration.FromTimeSpan(TimeSpan.FromTicks(random.NextInt64(-1L << 60, 1L << 60))),
        "Timestamp" => Timestamp.FromDateTime(new(random.NextInt64(DateTime.MaxValue.Ticks), DateTimeKind.Utc)),
        "Value" => CreateJsonValue(random, depth),
        _ => Fill(type, random, depth),
    };

    private static Value CreateJsonValue(Random random, int depth) => random.Next(depth < 4 ? 6 : 4) switch
    {
        0 => Value.ForNull(),
        1 => Value.ForNumber(random.NextDouble() * 1e20),
        2 => Value.ForString(CreateText(random)),
        3 => Value.ForBool(random.Next(2) == 0),
        4 => Value.ForList(CreateJsonValue(random, depth + 1), CreateJsonValue(random, depth + 1)),
        _ => Value.ForStruct((Struct)Fill(Struct.Descriptor, random, depth + 1)),
    };

    private static IMessage Fill(MessageDescriptor type, Random random, int depth)
    {
        var message = type.Parser.ParseFrom([]);
        foreach (var field in type.Fields.InFieldNumberOrder())
        {
            var isSkipped = depth > 2 && field.FieldType == FieldType.Message;
            for (var count = field.IsRequired ? 1 : isSkipped ? 0 : random.Next(3); count > 0; count--)
            {
                switch (field.Accessor.GetValue(message))
                {
                    case IDictionary map:
                        map["k" + CreateText(random)] = CreateValue(field.MessageType.Fields[2], random, depth);
                        break;
                    case IList list:
                        list.Add(CreateValue(field, random, depth));
                        break;
                    default:
                        field.Accessor.SetValue(message, CreateValue(field, random, depth));
                        break;
                }
            }
        }

        return message;
    }

    private static object CreateValue(FieldDescriptor field, Random random, int depth)
    {
        var number = random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64);
        return field.FieldType switch
        {
            FieldType.Message => Create(field.MessageType, random, depth + 1),
            FieldType.Enum => System.Enum.ToObject(
                field.EnumType.ClrType, field.EnumType.Values[random.Next(field.EnumType.Values.Count)].Number),
            FieldType.String => CreateText(random),
            FieldType.Bytes => ByteString.CopyFrom(BitConverter.GetBytes(number)),
            FieldType.Bool => number < 0,
            FieldType.Double => number / 7.0,
            FieldType.Float => number / 7f,
            FieldType.Int64 => number,
            FieldType.UInt64 => (ulong)number,
            FieldType.UInt32 => (uint)number,
            _ => (object)(int)number,
        };
    }

    private static string CreateText(Random random) =>
        string.Concat(random.GetItems(["a", "\"", "\\", "\n", "é", "🙂", "\0"], random.Next(4)));
}
