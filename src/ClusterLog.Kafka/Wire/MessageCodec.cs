using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;

namespace ClusterLog.Kafka.Wire;

/// <summary>
/// Encodes positional records: their parameters are the fields, in wire order. Types are integers, enums, bool, Guid, string, arrays,
/// records, byte[] (copied), and ReadOnlyMemory of byte and <see cref="RecordSet"/> (not copied).
/// A field may be null if its type is nullable. Unknown tagged fields are skipped.
/// </summary>
internal sealed class MessageCodec
{
    private static readonly ConcurrentDictionary<Type, MessageCodec> Codecs = new();

    private static readonly Dictionary<Type, ValueCodec> Primitives = new()
    {
        [typeof(bool)] = new((ref reader) => reader.ReadInt8() != 0, (writer, value) => writer.Write((sbyte)((bool)value! ? 1 : 0)), false),
        [typeof(sbyte)] = new((ref reader) => reader.ReadInt8(), (writer, value) => writer.Write((sbyte)value!), (sbyte)0),
        [typeof(short)] = new((ref reader) => reader.ReadInt16(), (writer, value) => writer.Write((short)value!), (short)0),
        [typeof(int)] = new((ref reader) => reader.ReadInt32(), (writer, value) => writer.Write((int)value!), 0),
        [typeof(long)] = new((ref reader) => reader.ReadInt64(), (writer, value) => writer.Write((long)value!), 0L),
        [typeof(double)] = new(
            (ref reader) => BitConverter.Int64BitsToDouble(reader.ReadInt64()),
            (writer, value) => writer.Write(BitConverter.DoubleToInt64Bits((double)value!)),
            0d),
        [typeof(string)] = new((ref reader) => reader.ReadString(), (writer, value) => writer.WriteString((string?)value), ""),
        [typeof(Guid)] = new(
            (ref reader) => new Guid(reader.Take(16).Span, bigEndian: true),
            (writer, value) => writer.WriteRaw(((Guid)value!).ToByteArray(bigEndian: true)),
            Guid.Empty),
        [typeof(byte[])] = new((ref reader) => reader.ReadBytes()?.ToArray(), WriteByteArray, Array.Empty<byte>()),
        [typeof(ReadOnlyMemory<byte>)] = new(
            (ref reader) => reader.ReadBytes().GetValueOrDefault(),
            (writer, value) => writer.WriteBytes((ReadOnlyMemory<byte>)value!),
            ReadOnlyMemory<byte>.Empty),
        [typeof(RecordSet)] = new(
            (ref reader) => new RecordSet(reader.ReadBytes().GetValueOrDefault()),
            (writer, value) => ((RecordSet)value!).Write(writer),
            RecordSet.Empty),
    };

    private readonly ConstructorInvoker _constructor;
    private readonly Field[] _fields;
    private readonly Field[] _tagged;

    private MessageCodec(Type type)
    {
        var constructor = type.GetConstructors().Single();
        _constructor = ConstructorInvoker.Create(constructor);
        _fields = [.. constructor.GetParameters().Select(parameter => Describe(type, parameter))];
        _tagged = Array.FindAll(_fields, static field => field.Tag is not null);
    }

    private delegate object? ValueReader(ref KafkaReader reader);

    public static MessageCodec Of(Type type) => Codecs.GetOrAdd(type, static type => new(type));

    /// <exception cref="InvalidDataException">The input is not such a message.</exception>
    public object Read(ref KafkaReader reader)
    {
        var values = new object?[_fields.Length];
        for (var i = 0; i < values.Length; i++)
        {
            var field = _fields[i];
            values[i] = !field.IsIn(reader.Version) || field.Tag is not null ? field.Default
                : field.Codec.Read(ref reader) ?? (field.IsNullable ? null : throw new InvalidDataException($"{field.Property.Name} is null"));
        }

        ReadTags(ref reader, values);
        return _constructor.Invoke(values.AsSpan());
    }

    public void Write(KafkaWriter writer, object? message)
    {
        foreach (var field in _fields)
        {
            if (field.IsIn(writer.Version) && field.Tag is null)
            {
                field.Codec.Write(writer, field.Property.GetValue(message));
            }
        }

        if (_tagged.Length > 0 && writer.IsFlexible)
        {
            WriteTags(writer, message);
        }
        else
        {
            writer.WriteNoTags();
        }
    }

    /// <summary>The untagged fields of a version, in wire order.</summary>
    public IEnumerable<WireLayout> LayoutOfFields(short version) => _fields
        .Where(field => field.IsIn(version) && field.Tag is null)
        .Select(field => new WireLayout(field.Property.PropertyType, version)
        {
            Name = field.Property.Name,
            IsNullable = field.IsNullable,
            WriteDefault = writer => field.Codec.Write(writer, field.Default),
        });

    private void ReadTags(ref KafkaReader reader, object?[] values)
    {
        for (var left = reader.IsFlexible ? reader.ReadUnsigned() : 0; left > 0; left--)
        {
            var tag = (long)reader.ReadUnsigned();
            var content = new KafkaReader(reader.Take((long)reader.ReadUnsigned()), reader.Version, isFlexible: true);
            for (var i = _fields.Length - _tagged.Length; i < _fields.Length; i++)
            {
                if (_fields[i].Tag == tag && _fields[i].IsIn(reader.Version))
                {
                    values[i] = _fields[i].Codec.Read(ref content) ?? _fields[i].Default;
                }
            }
        }
    }

    private void WriteTags(KafkaWriter writer, object? message)
    {
        var present = Array.FindAll(
            _tagged, field => field.IsIn(writer.Version) && field.Property.GetValue(message) is not null);
        writer.WriteUnsigned((ulong)present.Length);
        foreach (var field in present)
        {
            var content = new ArrayBufferWriter<byte>();
            field.Codec.Write(new(content, writer.Version, isFlexible: true), field.Property.GetValue(message));
            writer.WriteUnsigned((ulong)field.Tag!.Value);
            writer.WriteUnsigned((ulong)content.WrittenCount);
            writer.WriteRaw(content.WrittenSpan);
        }
    }

    private static Field Describe(Type message, ParameterInfo parameter)
    {
        var isNullable = new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.Nullable;
        var codec = CodecOf(parameter.ParameterType, isNullable);
        var since = parameter.GetCustomAttribute<SinceAttribute>();
        var absent = since?.Default is { } given ? Convert.ChangeType(given, parameter.ParameterType, CultureInfo.InvariantCulture)
            : isNullable ? null
            : codec.Empty;
        var until = parameter.GetCustomAttribute<UntilAttribute>()?.Version ?? short.MaxValue;
        return new(message.GetProperty(parameter.Name!)!, codec, since?.Version ?? 0, until, isNullable, absent)
        {
            Tag = parameter.GetCustomAttribute<TagAttribute>()?.Tag,
        };
    }

    private static ValueCodec CodecOf(Type type, bool isNullable) => type switch
    {
        _ when Primitives.TryGetValue(type, out var primitive) => primitive,
        { IsEnum: true } when Primitives[type.GetEnumUnderlyingType()] is var number =>
            new((ref reader) => Enum.ToObject(type, number.Read(ref reader)!), number.Write, Enum.ToObject(type, 0)),
        { IsArray: true } => ArrayOf(type, CodecOf(type.GetElementType()!, isNullable: false)),
        _ => isNullable ? Optional(Of(type)) : new(Of(type).Read, Of(type).Write, null),
    };

    private static ValueCodec ArrayOf(Type type, ValueCodec element) => new(
        (ref reader) =>
        {
            var array = reader.ReadCount() is >= 0 and var count ? Array.CreateInstanceFromArrayType(type, count) : null;
            reader.Depth++;
            for (var i = 0; i < array?.Length; i++)
            {
                array.SetValue(element.Read(ref reader) ?? throw new InvalidDataException("an array element is null"), i);
            }

            reader.Depth--;
            return array;
        },
        (writer, value) =>
        {
            var array = (Array?)value;
            writer.WriteCount(array?.Length ?? -1);
            for (var i = 0; i < array?.Length; i++)
            {
                element.Write(writer, array.GetValue(i));
            }
        },
        Array.CreateInstanceFromArrayType(type, 0));

    private static ValueCodec Optional(MessageCodec record) => new(
        (ref reader) => reader.ReadInt8() < 0 ? null : record.Read(ref reader),
        (writer, value) =>
        {
            writer.Write((sbyte)(value is null ? -1 : 1));
            if (value is not null)
            {
                record.Write(writer, value);
            }
        },
        null);

    private static void WriteByteArray(KafkaWriter writer, object? value)
    {
        writer.WriteCount(((byte[]?)value)?.Length ?? -1);
        writer.WriteRaw((byte[]?)value);
    }

    private sealed record ValueCodec(ValueReader Read, Action<KafkaWriter, object?> Write, object? Empty);

    private sealed record Field(PropertyInfo Property, ValueCodec Codec, short Since, short Until, bool IsNullable, object? Default)
    {
        public int? Tag { get; init; }

        public bool IsIn(short version) => Since <= version && version <= Until;
    }
}
