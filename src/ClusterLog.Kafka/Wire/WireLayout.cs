using System.Buffers.Binary;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace ClusterLog.Kafka.Wire;

/// <summary>The layout of a message or a field in one version, for walking its bytes without allocating.</summary>
internal sealed class WireLayout
{
    private readonly int _fixedBytes;
    private readonly bool _isBytes;

    public WireLayout(Type type, short version)
    {
        Type = type;
        if (type == typeof(byte[]) || type == typeof(ReadOnlyMemory<byte>) || type == typeof(RecordSet))
        {
            _isBytes = true;
        }
        else if (type.IsPrimitive || type.IsEnum || type == typeof(Guid))
        {
            _fixedBytes = RuntimeHelpers.SizeOf(type.TypeHandle);
        }
        else if (type.IsArray)
        {
            Element = new(type.GetElementType()!, version);
        }
        else if (type != typeof(string))
        {
            Fields = [.. FieldsOf(type, version)];
        }
    }

    public Type Type { get; }

    /// <summary>Empty unless it is a field.</summary>
    public string Name { get; init; } = "";

    public bool IsNullable { get; init; }

    /// <summary>The default of a number or a flag.</summary>
    private long Default { get; init; }

    /// <summary>Null unless it is an array.</summary>
    public WireLayout? Element { get; }

    /// <summary>Empty unless it is a record.</summary>
    public WireLayout[] Fields { get; } = [];

    /// <summary>Reads past one value, and returns its encoding.</summary>
    public ReadOnlyMemory<byte> Take(ref KafkaReader reader)
    {
        var start = reader.Rest;
        Skip(ref reader);
        return start[..^reader.Remaining];
    }

    public void Skip(ref KafkaReader reader)
    {
        if (_fixedBytes > 0)
        {
            reader.Take(_fixedBytes);
        }
        else if (_isBytes)
        {
            reader.ReadBytes();
        }
        else if (Type == typeof(string))
        {
            reader.SkipString();
        }
        else if (Element is not null)
        {
            for (var left = reader.ReadCount(); left > 0; left--)
            {
                Element.Skip(ref reader);
            }
        }
        else if (!IsNullable || reader.ReadInt8() >= 0)
        {
            foreach (var field in Fields)
            {
                field.Skip(ref reader);
            }

            reader.SkipTags();
        }
    }

    /// <summary>Writes the value that the field has in a version that lacks it.</summary>
    public void WriteDefault(KafkaWriter writer)
    {
        if (_fixedBytes > 0)
        {
            Span<byte> widest = stackalloc byte[16];
            BinaryPrimitives.WriteInt128BigEndian(widest, Default);
            writer.WriteRaw(widest[^_fixedBytes..]);
        }
        else if (Type == typeof(string))
        {
            writer.WriteString(IsNullable ? null : "");
        }
        else if (_isBytes || Element is not null)
        {
            writer.WriteCount(IsNullable ? -1 : 0);
        }
        else
        {
            writer.Write(IsNullable ? (sbyte)-1 : throw new InvalidOperationException($"{Name} has no default."));
        }
    }

    /// <summary>The untagged fields of a version, in wire order.</summary>
    private static IEnumerable<WireLayout> FieldsOf(Type record, short version) =>
        from parameter in record.GetConstructors().Single().GetParameters()
        let since = parameter.GetCustomAttribute<SinceAttribute>()
        let until = parameter.GetCustomAttribute<UntilAttribute>()?.Version ?? short.MaxValue
        where (since?.Version ?? 0) <= version && version <= until && !parameter.IsDefined(typeof(TagAttribute))
        select new WireLayout(parameter.ParameterType, version)
        {
            Name = parameter.Name!,
            IsNullable = new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.Nullable,
            Default = Convert.ToInt64(since?.Default, CultureInfo.InvariantCulture),
        };
}
